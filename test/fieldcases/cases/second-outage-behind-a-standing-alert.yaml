source: [evenkeel outage probes]
about: >
  An unused test topic has one replica and inherits min.insync.replicas=2, so KafkaUnderMinISR has been firing for a while.
  Then two of three brokers die. Somebody must be notified, so the alerts have to change.
config: {poll: {interval: 1m}}
zookeeper: {z1: {mode: standalone}}
brokers: {1: {release: "2.8"}, 2: {release: "2.8"}, 3: {release: "2.8"}}
topics:
  test: {configs: {min.insync.replicas: "2"}, partitions: [{replicas: [1]}]}
  orders: {configs: {min.insync.replicas: "2"}, partitions: [{replicas: [1, 2, 3], end: 100}]}
polls: 30
every: 1m
alerts: [KafkaUnderMinISR]
then:
  - brokers: {2: {release: "2.8", state: down}, 3: {release: "2.8", state: down}}
    topics: {orders: {configs: {min.insync.replicas: "2"}, partitions: [{replicas: [1, 2, 3], isr: [1], end: 100}]}}
    polls: 20
    every: 1m
    alerts: [KafkaNewFailure, KafkaUnderMinISR]
