# A job runs every five hours. On day 15 it stops for good.
# Right: A few alerts, then none; alert within 2 hours of the missed run (15d01h).
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 15d, app: reads for 10m each 5h from 1h}
  - {for: 1d, app: stopped}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 15d1h, by: 15d3h, to: end}
learning: {until: 3d, alerts: 5}
