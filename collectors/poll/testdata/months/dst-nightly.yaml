# A nightly job moves an hour later (autumn), and later an hour earlier (spring).
# Right: No alert after learning.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 9d, app: reads for 20m each 1d from 1h}
  - {for: 5d, app: reads for 20m each 1d from 2h}
  - {for: 4d, app: reads for 20m each 1d from 1h}
restarts: 3d
learning: {until: 3d, alerts: 3}
