source: [evenkeel on Kafka 3.9 with ZooKeeper]
about: >-
  A broker was killed, and the controller does not move its leaders, although in-sync replicas could take over. After ten
  seconds, that is no longer a normal failover.
zookeeper:
  z1: {mode: standalone}
controller: 2
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}]}}
polls: 2
then:
  - brokers: {1: {state: down}}
    polls: 2
    every: 9s
    status: warning
  - polls: 2
    every: 1s
    status: critical
    alerts: [KafkaOfflinePartitions]
    never_says: ['failing over']
    expect: {kafka_cluster_health: 3}
