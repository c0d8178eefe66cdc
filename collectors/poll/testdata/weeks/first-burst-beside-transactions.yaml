# A new topic in a cluster with transactions. Its consumer hangs when the first messages arrive.
topics: {orders: {rate: 0, retention: 30d}, __transaction_state: {rate: 0}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 2h, app: reads}
  - {for: 1m, app: hangs, orders: 1000/s}
  - {for: 8h, orders: 0/s}
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 2h20m, to: end}
