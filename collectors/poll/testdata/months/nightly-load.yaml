# Each night at 02:00, a producer writes for ten minutes what the consumer needs two hours for. On day 9, the consumer hangs at 02:30.
# Right: At most two alerts while it learns; alert by 05:00.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 2h, app: reads 100/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 20m, orders: 10/s}
  - {for: 10h, app: hangs}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 9d2h40m, by: 9d5h, to: end}
learning: {until: 3d, alerts: 2}
