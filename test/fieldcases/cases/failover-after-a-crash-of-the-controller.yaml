source: [evenkeel on Kafka 3.9 with ZooKeeper]
about: >-
  The controller's broker was killed. Its registration has just expired, which starts a poll, and the next controller needs
  two seconds to move the leaders. Each partition has in-sync replicas that can take over, so this is a normal failover.
zookeeper:
  z1: {mode: standalone}
controller: 1
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders:
    partitions:
      - {replicas: [1, 2, 3], end: 100}
      - {replicas: [2, 3, 1], end: 100}
polls: 2
then:
  - brokers: {1: {state: down}}
    controller: 2
    topics:
      orders:
        partitions:
          - {replicas: [1, 2, 3], leader: 1, isr: [1, 2, 3], end: 100}
          - {replicas: [2, 3, 1], isr: [2, 3, 1], end: 100}
    status: warning
    says: ['failing over']
    expect: {kafka_cluster_health: 1, kafka_offline_partitions: 1}
  - topics:
      orders:
        partitions:
          - {replicas: [1, 2, 3], leader: 2, isr: [2, 3], end: 100}
          - {replicas: [2, 3, 1], isr: [2, 3], end: 100}
    status: warning
    alerts: [KafkaBrokerDown]
    never_says: ['failing over']
