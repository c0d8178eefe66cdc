# Each pod has a group of its own. The first one is older than evenkeel. The last one has no successor.
topics: {orders: {rate: 10, retention: 2w}}
groups:
  mail-7d9f8b6c5d-x2x4z: {topics: [orders]}
  mail-5c6b8f9d7c-b7k9q: {topics: [orders]}
  mail-5c6b8f9d7c-w4w5w: {topics: [orders]}
steps:
  - {for: 1h, mail-7d9f8b6c5d-x2x4z: reads, mail-5c6b8f9d7c-b7k9q: deleted, mail-5c6b8f9d7c-w4w5w: deleted}
  - {for: 2m, mail-5c6b8f9d7c-b7k9q: reads}
  - {for: 2h, mail-7d9f8b6c5d-x2x4z: stopped}
  - {for: 4m, mail-5c6b8f9d7c-b7k9q: stopped}
  - {for: 2h, mail-5c6b8f9d7c-w4w5w: reads}
  - {for: 1h, mail-5c6b8f9d7c-w4w5w: stopped}
restarts: 2h
alerts:
  - {alert: KafkaConsumerGroupLagging mail-5c6b8f9d7c-w4w5w, from: 5h26m, to: end}
