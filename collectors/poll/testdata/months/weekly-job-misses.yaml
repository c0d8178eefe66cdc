# A weekly job (Monday 03:00) misses a run.
# Right: An alert on that Monday, 17 hours later.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 21d, app: reads for 30m each 1w from 3h}
  - {for: 4d, app: stopped}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 21d3h, by: 21d20h, to: end}
learning: {until: 14d, alerts: 3}
