# A consumer has stopped and alerts. Then evenkeel is down for 23 hours.
# Right: The alert continues when evenkeel is back.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 3d, app: reads}
  - {for: 2h, app: stopped}
  - {for: 23h, evenkeel: down}
  - {for: 2d}
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 3d20m, to: end}
