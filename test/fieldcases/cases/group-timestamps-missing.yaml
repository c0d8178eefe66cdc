source: [seglo/kafka-lag-exporter 138]
about: Messages have no timestamp (-1). Their age is unknown.
config: {poll: {interval: 100ms, timeout: 10s}}
brokers:
  1: {}
  2: {}
topics:
  orders:
    partitions: [{replicas: [1, 2], end: 100, age: 30s, timestamps: none}]
groups:
  billing:
    members: [{subscribed: [orders], assigned: {orders: [0]}}]
    commits: {orders: {0: 50}}
polls: 16
expect:
  kafka_consumergroup_lag: 50
  kafka_consumergroup_lag_seconds: absent
  kafka_consumergroup_max_lag_seconds: absent
  kafka_consumergroup_topic_lag_seconds: absent
