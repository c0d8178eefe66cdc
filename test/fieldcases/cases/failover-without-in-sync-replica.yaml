source: [evenkeel on Kafka 3.9 with ZooKeeper]
about: >-
  The controller's broker was killed. One of its partitions can fail over, but the other has no other in-sync replica, so
  the cluster is critical at once.
zookeeper:
  z1: {mode: standalone}
controller: 1
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders:
    partitions:
      - {replicas: [1, 2, 3], end: 100}
      - {replicas: [1, 2, 3], isr: [1], end: 100}
polls: 2
then:
  - brokers: {1: {state: down}}
    controller: 2
    status: critical
    never_says: ['failing over']
    expect: {kafka_cluster_health: 3, kafka_offline_partitions: 2}
