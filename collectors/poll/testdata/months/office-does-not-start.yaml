# An office-hours consumer does not start on Monday at 08:00.
# Right: An alert six hours later.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 21d, app: reads for 10h each 1d from 8h on weekdays}
  - {for: 2d, app: stopped}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 21d8h, by: 21d14h15m, to: end}
learning: {until: 13d, alerts: 5}
