# The group of a new pod fails before its first commit, so it has not replaced that of the old pod.
topics: {orders: {rate: 10, retention: 2w}}
groups:
  mail-7d9f8b6c5d-x2x4z: {topics: [orders]}
  mail-5c6b8f9d7c-b7k9q: {topics: [orders]}
steps:
  - {for: 1h, mail-7d9f8b6c5d-x2x4z: reads, mail-5c6b8f9d7c-b7k9q: deleted}
  - {for: 3m, mail-7d9f8b6c5d-x2x4z: stopped, mail-5c6b8f9d7c-b7k9q: hangs}
  - {for: 1h, mail-5c6b8f9d7c-b7k9q: stopped}
alerts: [{alert: KafkaConsumerGroupLagging mail-7d9f8b6c5d-x2x4z, from: 1h20m, to: end}]
