# The disks are always 90 % full. A producer fills the rest within two hours. The disks are full at 10d4h18m.
# Right: Alert at least an hour before.
disk: 15GB
topics: {orders: {rate: 50, retention: 3d}}
steps:
  - {for: 10d2h}
  - {for: 2h18m, orders: 270/s}
restarts: 3d
alerts:
  - {alert: KafkaDiskFilling 0, from: 10d, by: 10d3h18m, to: end}
  - {alert: KafkaDiskFilling 1, from: 10d, by: 10d3h18m, to: end}
  - {alert: KafkaDiskFilling 2, from: 10d, by: 10d3h18m, to: end}
