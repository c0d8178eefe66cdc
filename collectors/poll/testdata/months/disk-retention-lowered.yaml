# The disks fill, and would be full at 9d06h. A day before, the operator lowers the retention from 30 to 3 days. The disks are at most 89% full.
# Right: The alert starts 36 hours before, and ends within 15 minutes of the change.
disk: 40GB
topics: {orders: {rate: 50, retention: 30d}}
steps:
  - {for: 8d6h}
  - {for: 3d, orders: retention 3d}
restarts: 3d
alerts:
  - {alert: KafkaDiskFilling 0, from: 7d12h, by: 8d, to: 8d6h}
  - {alert: KafkaDiskFilling 1, from: 7d12h, by: 8d, to: 8d6h}
  - {alert: KafkaDiskFilling 2, from: 7d12h, by: 8d, to: 8d6h}
