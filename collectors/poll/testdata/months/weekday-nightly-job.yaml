# A job runs each night from Monday to Friday.
# Right: A few alerts in the first week, then none.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 29d, app: reads for 20m each 1d from 1h on weekdays}
restarts: 3d
learning: {until: 13d, alerts: 5}
