source: [own test]
about: A broker misses one request while ZooKeeper has no quorum. Its next response resolves that problem.
zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [2, 3, 1]}]}}
then:
  - zookeeper: {z1: {state: down}, z2: {state: down}, z3: {}}
    polls: 3
    every: 15s
  - brokers: {2: {state: unreachable}}
    says: ['Broker 2 .* is not responding']
  - brokers: {2: {}}
    never_says: ['Broker 2 .* is not responding']
    alerts: [ZooKeeperQuorumLost]
