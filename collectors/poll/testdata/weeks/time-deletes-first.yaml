# A consumer stops. The topic has retention.bytes, but retention.ms deletes first.
topics: {orders: {rate: 10, retention: 6h}}
groups: {app: {topics: [orders]}}
disk: 1TB
steps:
  - {for: 8h, app: reads, orders: keeps 50GB}
  - {for: 5h, app: stopped}
  - {for: 1h, app: reads}
restarts: 1h
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 8h20m, to: 13h}
  - {alert: KafkaConsumerGroupWillLoseMessages app, from: 11h5m, to: 13h}
