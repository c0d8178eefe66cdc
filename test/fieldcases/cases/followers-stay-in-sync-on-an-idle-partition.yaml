source: [apache/kafka 6321]
about: >
  Both followers have stopped copying images-0. They stay in sync on orders-0, but that is idle, so the leader may be cut off.
zookeeper: {z1: {mode: standalone, release: 3.4.6}}
brokers: {1: {release: "0.10.2"}, 2: {release: "0.10.2"}, 3: {release: "0.10.2"}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [2, 3, 1], end: 100}, {replicas: [3, 1, 2], end: 100}]}, images: {partitions: [{replicas: [1, 2, 3], isr: [1, 2, 3], end: 10}]}}
status: healthy
then:
  - topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [2, 3, 1], end: 200}, {replicas: [3, 1, 2], end: 200}]}, images: {partitions: [{replicas: [1, 2, 3], isr: [1], end: 20}]}}
    polls: 4
    every: 15s
  - topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [2, 3, 1], end: 300}, {replicas: [3, 1, 2], end: 300}]}, images: {partitions: [{replicas: [1, 2, 3], isr: [1], end: 30}]}}
    polls: 4
    every: 15s
  - topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [2, 3, 1], end: 400}, {replicas: [3, 1, 2], end: 400}]}, images: {partitions: [{replicas: [1, 2, 3], isr: [1], end: 40}]}}
    polls: 4
    every: 15s
    alerts: [KafkaUnderReplicated]
    says: [lost its followers, inter-broker listener]
    never_says: [oversized]
