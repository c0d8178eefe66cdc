source: [own test]
about: A topic that a broker does not know is not deleted, so its group keeps lagging.
zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
controller: 2
brokers: {1: {lacks: [orders]}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [2, 3], end: 100, age: 2h}]}, __consumer_offsets: {partitions: [{replicas: [2, 3]}]}}
groups: {billing: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 50}}}}
polls: 14
every: 15s
then:
  - zookeeper: {z1: {state: down}, z2: {state: down}, z3: {}}
    polls: 3
    every: 15s
    says: [billing is lagging]
    expect: {kafka_consumergroup_lag: 50}
  - brokers: {2: {lacks: [orders]}}
    polls: 3
    every: 15s
    says: [billing is lagging]
  - zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
    brokers: {2: {}}
    says: [billing is lagging]
    polls: 5
    every: 15s
