# A topic grows from 3 to 12 partitions. The consumer finds them after five minutes.
# Right: No alert.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 2d, orders: partitions 3, app: reads}
  - {for: 5m, orders: partitions 12, app: hangs}
  - {for: 1d, app: reads}
restarts: 12h
