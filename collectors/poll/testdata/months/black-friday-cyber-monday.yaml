# Five times the traffic for 12 hours on Friday, Saturday and Monday. The consumer manages three times: messages wait up to 8 hours.
# Right: An alert on each of the days, from about 08:45 until it has caught up.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 4d8h, app: reads 30/s}
  - {for: 12h, orders: 50/s}
  - {for: 12h, orders: 5/s}
  - {for: 12h, orders: 50/s}
  - {for: 36h, orders: 5/s}
  - {for: 12h, orders: 50/s}
  - {for: 1d, orders: 5/s}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 4d8h45m, by: 4d9h, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 5d8h45m, by: 5d9h, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 7d8h45m, by: 7d9h, to: any}
