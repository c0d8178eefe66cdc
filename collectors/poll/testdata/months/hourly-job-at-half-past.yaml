# An hourly job starts at half past.
# Right: No alert after the first day.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 15d, app: reads for 5m each 1h from 30m}
restarts: 1d
learning: {until: 3h, alerts: 3}
