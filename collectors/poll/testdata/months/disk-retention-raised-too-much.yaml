# Retention is raised from 3 to 14 days. That does not fit. The disks are full at 13d22h40m.
# Right: Alert at least a day before.
disk: 30GB
topics: {orders: {rate: 50, retention: 3d}}
steps:
  - {for: 10d}
  - {for: 3d22h40m, orders: retention 14d}
restarts: 3d
alerts:
  - {alert: KafkaDiskFilling 0, from: 10d22h40m, by: 12d22h40m, to: end}
  - {alert: KafkaDiskFilling 1, from: 10d22h40m, by: 12d22h40m, to: end}
  - {alert: KafkaDiskFilling 2, from: 10d22h40m, by: 12d22h40m, to: end}
