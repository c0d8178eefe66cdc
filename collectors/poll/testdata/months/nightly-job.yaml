# A nightly job stops for good after two weeks.
topics: {orders: {rate: 10, retention: 30d}}
groups: {report: {topics: [orders]}}
steps:
  - {for: 14d, report: reads for 20m each 1d from 1h}
  - {for: 3d, report: stopped}
restarts: 2d
alerts:
  - {alert: KafkaConsumerGroupLagging report, from: 14d3h25m, to: end}
learning: {until: 3d, alerts: 3}
