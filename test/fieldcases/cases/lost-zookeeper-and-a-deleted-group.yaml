source: [own test]
about: The coordinator responds, and no longer has the group. So the group is gone, not unknown.
zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100, age: 2h}]}, __consumer_offsets: {partitions: [{replicas: [1, 2, 3]}]}}
groups: {billing: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 50}}}}
polls: 14
every: 15s
then:
  - zookeeper: {z1: {state: down}, z2: {state: down}, z3: {}}
    polls: 5
    every: 15s
  - groups: {billing: null}
    expect: {kafka_consumergroup_status: absent}
    polls: 5
    every: 15s
  - zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
    polls: 5
    every: 15s
