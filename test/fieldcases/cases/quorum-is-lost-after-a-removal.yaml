source: [pravega/zookeeper-operator 92]
about: >-
  Server 3 was removed with reconfig and stopped. Then server 2 stops too. A member is missing, and the first step is to
  start it. Nothing is wrong with the running server.
config: {poll: {interval: 4s, timeout: 4s}}
zookeeper: {z1: {mode: leader}, z2: {mode: follower}, z3: {mode: follower}}
znodes:
  /zookeeper/config: |-
    server.1=zk1:2888:3888:participant;{zookeeper z1}
    server.2=zk2:2888:3888:participant;{zookeeper z2}
    version=100000027
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 3
then:
  - zookeeper: {z3: {state: down}}
    polls: 3
  - zookeeper: {z1: {}, z2: {state: down}}
    polls: 6
    alerts: [ZooKeeperQuorumLost]
    never_says: ['no members are missing', 'to do: If a running server']
    says: ['to do: Start ZooKeeper server [^ ]+ .*If that is not enough']
  - zookeeper: {z2: {}}
    says: ['to do: Check that the other members']
    never_says: [Start ZooKeeper]
