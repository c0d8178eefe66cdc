# Retention is lowered from 7 days to 1, and another topic takes the space. Then somebody raises the retention again. The disks are full at 16d5h40m.
# Right: Alert at least a day before.
disk: 36GB
topics: {orders: {rate: 50, retention: 7d}, clicks: {rate: 0, retention: 2d}}
steps:
  - {for: 10d}
  - {for: 1h, orders: retention 1d}
  - {for: 3d, clicks: 100/s}
  - {for: 3d4h40m, orders: retention 7d}
restarts: 3d
alerts:
  - {alert: KafkaDiskFilling 0, from: 13d5h40m, by: 15d5h40m, to: end}
  - {alert: KafkaDiskFilling 1, from: 13d5h40m, by: 15d5h40m, to: end}
  - {alert: KafkaDiskFilling 2, from: 13d5h40m, by: 15d5h40m, to: end}
