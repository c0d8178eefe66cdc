topics: {orders: {rate: 10, retention: 60d}}
groups: {report: {topics: [orders]}}
steps:
  - {for: 42d, report: reads for 30m each 1w from 3h}
restarts: 3d
learning: {until: 14d, alerts: 3}
