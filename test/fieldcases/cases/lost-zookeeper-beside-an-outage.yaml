source: [own test]
about: A group is waiting for a partition below its minimum ISR. It gets no alert of its own when the ISRs become unknown.
zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {configs: {min.insync.replicas: '2'}, partitions: [{replicas: [2, 3], end: 100, age: 2h}]}, __consumer_offsets: {partitions: [{replicas: [1, 2, 3]}]}}
groups: {billing: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 100}}}}
polls: 14
every: 15s
then:
  - brokers: {3: {state: down}}
    topics: {orders: {configs: {min.insync.replicas: '2'}, partitions: [{replicas: [2, 3], isr: [2], end: 200}]}}
    polls: 40
    every: 1m
  - zookeeper: {z1: {state: down}, z2: {state: down}, z3: {}}
    says: [Resolve KafkaUnderMinISR first]
    polls: 20
    every: 1m
  - zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
    alerts: [KafkaUnderMinISR]
    polls: 5
    every: 15s
