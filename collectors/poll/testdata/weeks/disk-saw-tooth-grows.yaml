# Beneath the saw tooth of disk-saw-tooth.yaml, a second topic begins to write 3.6 GB an hour.
disk: 300GB
topics: {clicks: {rate: 20000, retention: 1w}, audit: {rate: 0, retention: 1w}}
steps:
  - {for: 0m, clicks: keeps 255GB}
  - {for: 0m, clicks: segments of 18GB}
  - {for: 6h, evenkeel: down}
  - {for: 6h}
  - {for: 5h, audit: 1000/s}
alerts:
  - {alert: KafkaDiskFilling 0, from: 15h28m, to: end}
  - {alert: KafkaDiskFilling 0, from: 12h, by: 15h20m, to: any, may: true}
  - {alert: KafkaDiskFilling 1, from: 15h28m, to: end}
  - {alert: KafkaDiskFilling 1, from: 12h, by: 15h20m, to: any, may: true}
  - {alert: KafkaDiskFilling 2, from: 15h28m, to: end}
  - {alert: KafkaDiskFilling 2, from: 12h, by: 15h20m, to: any, may: true}
learning: {until: 7h, alerts: 6}
