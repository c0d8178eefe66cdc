# A group is reset to the start on two days in a row. That is no rhythm, so it alerts when it hangs.
topics: {orders: {rate: 10, retention: 1d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 1d10h, app: reads}
  - {for: 2m, app: reset to the start}
  - {for: 23h58m, app: reads 500/s}
  - {for: 2m, app: reset to the start}
  - {for: 1h, app: reads 500/s}
  - {for: 10h, app: hangs}
learning: {until: 2d11h, alerts: 4}
alerts: [{alert: KafkaConsumerGroupLagging app, from: 2d11h22m, to: end}]
