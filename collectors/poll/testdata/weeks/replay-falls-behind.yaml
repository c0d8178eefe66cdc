# A replay falls behind, with short spurts. Only the first spurt resolves the alert.
topics: {orders: {rate: 10, retention: 4w}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 8h, app: reads}
  - {for: 2m, app: reset to the start}
  - {for: 40m, app: reads 100/s}
  - {for: 40m, app: reads 2/s}
  - {for: 20m, app: reads 12/s}
  - {for: 40m, app: reads 2/s}
  - {for: 20m, app: reads 12/s}
  - {for: 40m, app: reads 2/s}
  - {for: 20m, app: reads 12/s}
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 9h, to: 9h30m}
  - {alert: KafkaConsumerGroupLagging app, from: 9h50m, to: end}
