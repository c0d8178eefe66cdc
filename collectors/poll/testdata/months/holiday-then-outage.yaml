# An office-hours consumer stays off on a holiday. A week after the holiday, the consumer dies at 10:00.
# Right: Alert at 10:20.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 16d, app: reads for 10h each 1d from 8h on weekdays}
  - {for: 1d, app: stopped}
  - {for: 6d10h, app: reads for 10h each 1d from 8h on weekdays}
  - {for: 1d12h, app: stopped}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 16d8h, by: 16d12h, to: 17d8h, may: true}
  - {alert: KafkaConsumerGroupLagging app, from: 23d10h20m, to: end}
learning: {until: 13d, alerts: 5}
