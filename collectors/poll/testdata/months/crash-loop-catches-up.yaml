# A steady consumer starts to hang; a watchdog restarts it every 40 minutes, and it catches up. That goes on for two days.
# Right: Somebody is told, but at most five times.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 9d, app: reads}
  - {for: 2d, app: reads for 3m each 40m}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 9d20m, by: 9d40m, to: any}
learning: {until: 11d, alerts: 4}
