source: [own test]
about: Only ZooKeeper shows an offline topic. Its objective still applies during the outage, and the unclean election afterwards counts.
zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
brokers: {1: {}, 2: {}, 3: {}, 4: {state: down}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100, age: 2h}]}, __consumer_offsets: {partitions: [{replicas: [1, 2, 3]}]}}
znodes: {/brokers/topics/secret: '{"version":1,"partitions":{"0":[4, 2]}}', /brokers/topics/secret/partitions/0/state: '{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[4]}'}
config: {topics: {objectives: [{match: secret, max_silence: 1h}]}}
polls: 14
every: 15s
then:
  - zookeeper: {z1: {state: down}, z2: {state: down}, z3: {}}
    never_says: [does not apply]
    polls: 5
    every: 15s
  - zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
    znodes: {/brokers/topics/secret: '{"version":1,"partitions":{"0":[4, 2]}}', /brokers/topics/secret/partitions/0/state: '{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":2,"isr":[2]}'}
    says: [Messages were lost|unclean]
    polls: 5
    every: 15s
