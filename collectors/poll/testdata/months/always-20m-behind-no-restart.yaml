# A pipeline delays each message by 20 minutes, and evenkeel does not restart.
# Right: It stays late, because no objective fits.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 12d, app: is behind by 20m}
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 20m, to: end}
