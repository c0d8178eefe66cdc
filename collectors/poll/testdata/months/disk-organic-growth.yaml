# Traffic grows by 1 % a day, until the disks are full. The disks are full at 26d5h58m.
# Right: Alert at least a day before, and at most one for each broker.
disk: 16.5GB
topics: {orders: {rate: 50, retention: 3d}}
steps:
  - {for: 5d}
  - {for: 1d, orders: 50.50/s}
  - {for: 1d, orders: 51.01/s}
  - {for: 1d, orders: 51.52/s}
  - {for: 1d, orders: 52.03/s}
  - {for: 1d, orders: 52.55/s}
  - {for: 1d, orders: 53.08/s}
  - {for: 1d, orders: 53.61/s}
  - {for: 1d, orders: 54.14/s}
  - {for: 1d, orders: 54.68/s}
  - {for: 1d, orders: 55.23/s}
  - {for: 1d, orders: 55.78/s}
  - {for: 1d, orders: 56.34/s}
  - {for: 1d, orders: 56.90/s}
  - {for: 1d, orders: 57.47/s}
  - {for: 1d, orders: 58.05/s}
  - {for: 1d, orders: 58.63/s}
  - {for: 1d, orders: 59.22/s}
  - {for: 1d, orders: 59.81/s}
  - {for: 1d, orders: 60.41/s}
  - {for: 1d, orders: 61.01/s}
  - {for: 1d, orders: 61.62/s}
  - {for: 5h58m, orders: 62.3/s}
restarts: 3d
alerts:
  - {alert: KafkaDiskFilling 0, from: 15d, by: 25d5h58m, to: end}
  - {alert: KafkaDiskFilling 1, from: 15d, by: 25d5h58m, to: end}
  - {alert: KafkaDiskFilling 2, from: 15d, by: 25d5h58m, to: end}
