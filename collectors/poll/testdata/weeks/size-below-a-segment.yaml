# retention.bytes holds half an hour, but a segment holds six hours. Nothing is deleted before the segment is full.
topics: {orders: {rate: 10, retention: 1w}}
groups: {app: {topics: [orders]}}
disk: 1TB
steps:
  - {for: 10m, app: reads, orders: segments of 216MB}
  - {for: 50m, orders: keeps 18MB}
  - {for: 6h, app: stopped}
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 1h20m, to: end}
  - {alert: KafkaConsumerGroupWillLoseMessages app, from: 3h45m, to: 6h30m}
  - {alert: KafkaConsumerGroupLostMessages app, from: 6h30m, to: end}
