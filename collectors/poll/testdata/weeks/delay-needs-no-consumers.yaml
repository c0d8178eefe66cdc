# An application delays each message. Its lag grows with the traffic, but no claim about its capacity would be true.
topics: {orders: {rate: 10, retention: 1w}}
groups: {billing: {topics: [orders]}}
steps:
  - {for: 1h, orders: partitions 4, billing: reads}
  - {for: 3h, billing: is behind by 1h}
  - {for: 3h, orders: 18/s}
  - {for: 3h, orders: 100/s}
  - {for: 1h, billing: reads 50/s}
  - {for: 3h, billing: is behind by 1h}
  - {for: 3h, orders: 180/s}
  - {for: 3h, orders: 100/s}
alerts:
  - {alert: KafkaConsumerGroupLagging billing, from: 1h20m, to: end}
