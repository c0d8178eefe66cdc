# An office-hours consumer stays off on a public holiday (Wednesday, day 16).
# Right: Nobody can know the holiday: one alert that day is acceptable, none afterwards.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 16d, app: reads for 10h each 1d from 8h on weekdays}
  - {for: 1d, app: stopped}
  - {for: 8d, app: reads for 10h each 1d from 8h on weekdays}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 16d8h, by: 16d12h, to: 17d8h, may: true}
learning: {until: 13d, alerts: 5}
