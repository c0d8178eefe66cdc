topics: {orders: {rate: 1, retention: 90d}}
groups: {report: {topics: [orders]}}
steps:
  - {for: 100d, report: reads for 1h each 30d from 3h}
restarts: 5d
learning: {until: 31d, alerts: 3}
