# A topic that was tiny runs wild, and fills half-empty disks within two hours. The disks are full at 10d1h58m.
# Right: Alert at least an hour before.
disk: 26GB
topics: {orders: {rate: 50, retention: 3d}, debug: {rate: 0.1, retention: 3d}}
steps:
  - {for: 10d}
  - {for: 1h58m, debug: 1800/s}
restarts: 3d
alerts:
  - {alert: KafkaDiskFilling 0, from: 10d, by: 10d58m, to: end}
  - {alert: KafkaDiskFilling 1, from: 10d, by: 10d58m, to: end}
  - {alert: KafkaDiskFilling 2, from: 10d, by: 10d58m, to: end}
