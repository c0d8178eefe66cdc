topics: {orders: {rate: 10, retention: 30d}}
groups: {report: {topics: [orders]}}
steps:
  - {for: 15d, report: reads for 5m each 1h from 10m}
restarts: 1d
learning: {until: 3h, alerts: 2}
