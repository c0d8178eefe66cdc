# A consumer is too slow for ever, and retention has reached it.
topics: {orders: {rate: 10, retention: 6h}}
groups: {billing: {topics: [orders]}}
steps:
  - {for: 6h, billing: reads}
  - {for: 3d, billing: reads 5/s}
restarts: 6h
alerts:
  - {alert: KafkaConsumerGroupLagging billing, from: 6h35m, to: end}
  - {alert: KafkaConsumerGroupWillLoseMessages billing, from: 14h, to: 18h}
  - {alert: KafkaConsumerGroupLostMessages billing, from: 18h, to: end}
