# A group with a critical objective of two minutes gets a burst of 3 million messages within a minute, and needs five hours for it.
# Right: Messages wait for hours: a critical alert within 15 minutes.
objectives: '[{match: app, max_lag: 2m, severity: critical}]'
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 2d10h, app: reads 170/s}
  - {for: 1m, orders: 50000/s}
  - {for: 12h, orders: 10/s}
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 2d10h5m, by: 2d10h10m, to: any}
