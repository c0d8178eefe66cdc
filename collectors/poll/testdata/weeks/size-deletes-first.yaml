# A consumer stops. retention.bytes holds six hours, and retention.ms a week. Then somebody raises the limit.
topics: {orders: {rate: 10, retention: 1w}}
groups: {app: {topics: [orders]}}
disk: 1TB
steps:
  - {for: 8h, app: reads, orders: keeps 216MB}
  - {for: 4h, app: stopped}
  - {for: 1h, orders: keeps 2GB}
  - {for: 1h, app: reads}
restarts: 1h
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 8h20m, to: 13h}
  - {alert: KafkaConsumerGroupWillLoseMessages app, from: 11h5m, to: 12h}
