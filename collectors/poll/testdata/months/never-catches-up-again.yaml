# A nightly load lets messages wait for two hours. In the third night, the consumer stays 100 minutes behind for good.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 2h, app: reads 100/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 23h50m, orders: 10/s}
  - {for: 10m, orders: 1100/s}
  - {for: 30m, orders: 10/s}
  - {for: 3d, app: is behind by 100m}
learning: {until: 2d, alerts: 2}
alerts: [{alert: KafkaConsumerGroupLagging app, from: 3d2h, to: end}]
