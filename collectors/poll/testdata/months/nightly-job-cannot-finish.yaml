# From day 7, a nightly job manages only 90 % of each day. After three weeks it is two days further behind.
# Right: An alert in the last week.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 7d, app: reads for 20m each 1d from 1h}
  - {for: 21d, app: reads 648/s for 20m each 1d from 1h}
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 7d, by: 27d, to: end}
  - {alert: KafkaConsumerGroupLagging app, from: 7d, by: 28d, to: any, may: true}
learning: {until: 3d, alerts: 3}
