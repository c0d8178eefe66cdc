# A consumer has stopped. Now and then, the consumers in ZooKeeper cannot be read.
release: "0.9"
topics: {orders: {rate: 10, retention: 2w}}
groups: {billing: {topics: [orders]}}
steps:
  - {for: 3h, billing: reads}
  - {for: 2h, billing: stopped}
  - {for: 1m, consumers: unreadable}
  - {for: 29m}
  - {for: 5m, consumers: unreadable}
  - {for: 25m}
  - {for: 1h, consumers: unreadable}
  - {for: 3h}
restarts: 4h
alerts:
  - {alert: KafkaConsumerGroupLagging billing, from: 3h20m, to: end}
  - {alert: EvenkeelCollectorFailing lag, from: 6h11m, to: 7h}
