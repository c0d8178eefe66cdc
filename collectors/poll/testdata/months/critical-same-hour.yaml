# A group with a critical objective of two minutes hangs for an hour at 10:00, three days in a row.
# Right: Three critical alerts, each within 15 minutes.
objectives: '[{match: app, max_lag: 2m, severity: critical}]'
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 2d10h, app: reads}
  - {for: 1h, app: hangs}
  - {for: 23h, app: reads}
  - {for: 1h, app: hangs}
  - {for: 23h, app: reads}
  - {for: 1h, app: hangs}
  - {for: 23h, app: reads}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 2d10h5m, to: 2d11h}
  - {alert: KafkaConsumerGroupLagging app, from: 3d10h5m, to: 3d11h}
  - {alert: KafkaConsumerGroupLagging app, from: 4d10h5m, to: 4d11h}
