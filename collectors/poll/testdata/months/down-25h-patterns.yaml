# evenkeel is down for 25 hours. A nightly job and an office-hours consumer are healthy.
# Right: What it has learned is still true: no new alerts.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}, desk: {topics: [orders]}}
steps:
  - {for: 15d12h, app: reads for 20m each 1d from 1h, desk: reads for 10h each 1d from 8h on weekdays}
  - {for: 25h, evenkeel: down}
  - {for: 8d}
restarts: 3d
learning: {until: 13d, alerts: 8}
