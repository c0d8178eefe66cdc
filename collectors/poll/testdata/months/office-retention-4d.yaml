# An office-hours consumer of a topic with a retention of four days. Its longest wait is 62 hours; nothing is ever lost.
# Right: No alert after learning.
topics: {orders: {rate: 10, retention: 4d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 29d, app: reads for 10h each 1d from 8h on weekdays}
restarts: 3d
learning: {until: 14d, alerts: 7}
