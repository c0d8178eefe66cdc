# Blue and green take turns. The first stop alerts, because the start of the other group may be chance. In the end,
# the group on duty dies.
topics: {orders: {rate: 10, retention: 2w}}
groups: {blue: {topics: [orders]}, green: {topics: [orders]}}
steps:
  - {for: 1h, blue: reads, green: deleted}
  - {for: 3h, blue: stopped, green: reads}
  - {for: 5m, blue: reads}
  - {for: 1h, green: stopped}
  - {for: 3m, blue: stopped}
  - {for: 1h, blue: reads}
  - {for: 5h, blue: stopped, green: reads}
  - {for: 1h, green: stopped}
restarts: 3h
alerts:
  - {alert: KafkaConsumerGroupLagging blue, from: 1h20m, to: 4h}
  - {alert: KafkaConsumerGroupLagging green, from: 11h28m, to: end}
  - {alert: KafkaConsumerGroupLagging blue, from: 11h28m, to: end}
