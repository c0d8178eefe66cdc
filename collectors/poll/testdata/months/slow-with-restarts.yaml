# A consumer manages 90 % of the traffic for 16 days. evenkeel restarts about once a day.
# Right: One alert, which lasts: the group is further behind each day.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 3d, app: reads}
  - {for: 16d, app: reads 9/s}
restarts: 1d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 3d2h35m, to: end}
