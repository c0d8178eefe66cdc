# A job needs two thirds of retention.bytes between its runs. Then its traffic doubles.
topics: {orders: {rate: 10, retention: 1w}}
groups: {app: {topics: [orders]}}
disk: 1TB
steps:
  - {for: 12h, app: reads for 10m each 4h}
  - {for: 12h, orders: keeps 216MB}
  - {for: 2h30m, orders: 20/s}
restarts: 3h
alerts:
  - {alert: KafkaConsumerGroupWillLoseMessages app, from: 25h45m, to: end}
learning: {until: 5h, alerts: 2}
