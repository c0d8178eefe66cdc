# A nightly job. It stops for good.
topics: {orders: {rate: 10, retention: 30d}}
groups: {report: {topics: [orders]}}
steps:
  - {for: 4d, report: reads for 20m each 1d from 1h}
  - {for: 6h, report: stopped}
restarts: 1d
alerts:
  - {alert: KafkaConsumerGroupLagging report, from: 4d3h25m, to: end}
learning: {until: 2d, alerts: 3}
