# A consumer crashes again and again: it runs for one minute in six, and does half of its work.
# Right: One alert, within an hour, which lasts.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 3d, app: reads}
  - {for: 5d, app: reads 30/s for 1m each 6m}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 3d20m, by: 3d1h, to: end}
