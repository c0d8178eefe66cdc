# Another application uses transactions. The consumer of a quiet topic hangs, and then 60,000 messages arrive at once.
topics: {orders: {rate: 0.01, retention: 30d}, __transaction_state: {rate: 0}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 2h, app: reads}
  - {for: 1h, orders: 0/s}
  - {for: 1m, app: hangs, orders: 1000/s, evenkeel: down}
  - {for: 6h, orders: 0/s}
restarts: 1h
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 3h20m, to: end}
