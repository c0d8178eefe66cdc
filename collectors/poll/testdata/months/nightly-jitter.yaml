# A nightly job starts between 01:00 and 03:00. On day 30 it does not run.
# Right: No alert after learning; alert for the missed run by 09:00.
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 1h17m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d35m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d16m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h34m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h35m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 22h11m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d4m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h23m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d28m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d14m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h43m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d3m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h5m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d32m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 22h26m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h26m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d30m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 22h41m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d1h31m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h32m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 22h43m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h46m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d2m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h41m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 22h2m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d1h9m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h8m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 23h17m, app: stopped}
  - {for: 20m, app: reads}
  - {for: 1d22h6m, app: stopped}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 30d3h, by: 30d9h, to: end}
learning: {until: 4d, alerts: 3}
