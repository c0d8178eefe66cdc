# The log holds 100 seconds, and the consumer reads a fifth of it. Its commits advance as fast as the end of the log.
topics: {orders: {rate: 10, retention: 1w}}
groups: {app: {topics: [orders]}}
disk: 1TB
steps:
  - {for: 1h, app: reads, orders: keeps 1MB}
  - {for: 3h, app: reads 2/s}
  - {for: 2h, orders: keeps 1GB, app: reads}
alerts:
  - {alert: KafkaConsumerGroupLostMessages app, from: 1h10m, to: 4h15m}
