# An office-hours consumer moves an hour later at a weekend, and a week later an hour earlier.
# Right: No alert after learning.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 13d, app: reads for 10h each 1d from 8h on weekdays}
  - {for: 7d, app: reads for 10h each 1d from 9h on weekdays}
  - {for: 9d, app: reads for 10h each 1d from 8h on weekdays}
restarts: 3d
learning: {until: 13d, alerts: 5}
