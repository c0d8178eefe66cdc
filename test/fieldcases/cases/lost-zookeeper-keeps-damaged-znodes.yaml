source: [own test]
about: A damaged znode is not repaired just because it cannot be read.
zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100, age: 2h}]}, __consumer_offsets: {partitions: [{replicas: [1, 2, 3]}]}}
groups: {billing: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 100}}}}
znodes: {/consumers/legacy/offsets/orders/0: 'junk', /brokers/topics/bad: 'junk'}
polls: 14
every: 15s
then:
  - zookeeper: {z1: {state: down}, z2: {state: down}, z3: {}}
    says: [damaged.*legacy, damaged.*bad]
    polls: 5
    every: 15s
  - zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
    polls: 5
    every: 15s
