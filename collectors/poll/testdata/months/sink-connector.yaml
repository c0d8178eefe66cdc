# A sink connector commits once an hour.
topics: {orders: {rate: 10, retention: 2w}}
groups: {sink: {topics: [orders]}}
steps:
  - {for: 15d, sink: commits each 1h}
restarts: 1d
learning: {until: 3h, alerts: 2}
