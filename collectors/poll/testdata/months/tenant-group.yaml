# The name of a group has a UUID, but its consumer has run for days when it stops.
topics: {orders: {rate: 10, retention: 2w}}
groups: {tenant-6f1b7c1e-09a5-4c1c-8d0a-6b1f3a1f2e11: {topics: [orders]}}
steps:
  - {for: 2d, tenant-6f1b7c1e-09a5-4c1c-8d0a-6b1f3a1f2e11: reads}
  - {for: 1d, tenant-6f1b7c1e-09a5-4c1c-8d0a-6b1f3a1f2e11: stopped}
restarts: 6h
alerts:
  - {alert: KafkaConsumerGroupLagging tenant-6f1b7c1e-09a5-4c1c-8d0a-6b1f3a1f2e11, from: 2d20m, to: end}
