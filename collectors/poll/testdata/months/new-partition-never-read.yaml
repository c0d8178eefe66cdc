# A partition is added. The consumer never commits for it (it fails at the first message).
# Right: Messages wait for days: alert after 20 minutes.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 2d, orders: partitions 3, app: reads}
  - {for: 2m, app: hangs at the last partition}
  - {for: 3d, orders: partitions 4}
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 2d20m, to: end}
