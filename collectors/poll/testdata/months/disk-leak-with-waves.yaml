# A topic without retention has office hours. The disks are full on a Tuesday. The disks are full at 15d10h29m.
# Right: Alert at least 12 hours before, and at most one for each broker.
disk: 63GB
topics: {orders: {rate: 50, retention: 3d}, audit: {rate: 10}}
steps:
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 1d, audit: 10/s}
  - {for: 1d, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 1d, audit: 10/s}
  - {for: 1d, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 10h, audit: 100/s}
  - {for: 6h, audit: 10/s}
  - {for: 8h, audit: 10/s}
  - {for: 2h29m, audit: 100/s}
restarts: 3d
alerts:
  - {alert: KafkaDiskFilling 0, from: 11d, by: 14d22h29m, to: end}
  - {alert: KafkaDiskFilling 1, from: 11d, by: 14d22h29m, to: end}
  - {alert: KafkaDiskFilling 2, from: 11d, by: 14d22h29m, to: end}
