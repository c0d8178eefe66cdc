# A topic gets one message a day, and its consumer dies. Some other application of the cluster uses transactions.
# Right: The group has no members and messages pile up: alert by the second unread message.
topics: {orders: {rate: 0.0000115741, retention: 30d}, __transaction_state: {rate: 0}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 5d12h, app: reads}
  - {for: 13d, app: stopped}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 6d20m, by: 7d20m, to: end}
