# An operator resets a group to the start of a week of messages. It catches up in nine hours.
# Right: No alert.
topics: {orders: {rate: 10, retention: 1w}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 9d10h, app: reads}
  - {for: 3m, app: stopped}
  - {for: 2m, app: reset to the start}
  - {for: 2d, app: reads 200/s}
restarts: 3d
