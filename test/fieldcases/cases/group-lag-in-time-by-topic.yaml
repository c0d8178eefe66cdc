source: [danielqsj/kafka_exporter 22]
about: A group is behind in one topic and has caught up in another. It also has old offsets for a third.
config: {poll: {interval: 100ms, timeout: 10s}}
brokers:
  1: {}
  2: {}
topics:
  orders:
    partitions: [{replicas: [1, 2], end: 100, age: 30s}]
  refunds:
    partitions: [{replicas: [1, 2], end: 100, age: 30s}]
  retired:
    partitions: [{replicas: [1, 2], end: 100, age: 30s}]
groups:
  billing:
    members: [{subscribed: [orders, refunds], assigned: {orders: [0], refunds: [0]}}]
    commits: {orders: {0: 50}, refunds: {0: 100}, retired: {0: 50}}
polls: 16
expect:
  kafka_consumergroup_topic_lag_seconds{topic="orders"}: present
  kafka_consumergroup_topic_lag_seconds{topic="refunds"}: 0
  kafka_consumergroup_topic_lag_seconds{topic="retired"}: absent
