# A pipeline delays each message by 20 minutes. On day 9 it hangs.
# Right: It stays late, because no objective fits.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 9d10h, app: is behind by 20m}
  - {for: 6h, app: hangs}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 20m, to: end}
