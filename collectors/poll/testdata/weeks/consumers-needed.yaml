# The traffic of a slow group changes, and the team follows the advice each time. Every number must keep up.
topics: {orders: {rate: 10, retention: 1w}}
groups: {billing: {topics: [orders]}}
steps:
  - {for: 1h, orders: partitions 12, billing: reads}
  - {for: 2h, billing: 3 members read 25/s each}
  - {for: 6h, billing: gets the suggested consumers}
  - {for: 3h, orders: 16/s}
  - {for: 4h, billing: gets the suggested consumers}
  - {for: 3h, orders: 40/s}
restarts: 5h
alerts:
  - {alert: KafkaConsumerGroupLagging billing, from: 1h45m, to: 5h}
  - {alert: KafkaConsumerGroupLagging billing, from: 10h15m, to: 12h45m}
  - {alert: KafkaConsumerGroupLagging billing, from: 16h45m, to: end}
