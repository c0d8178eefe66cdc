# MirrorMaker copies the offsets of a group that consumes in another cluster, where it stops. A Flink job that reads a
# local topic stops, too.
topics: {primary.orders: {rate: 10, retention: 2w}, clicks: {rate: 10, retention: 2w}, primary.checkpoints.internal: {rate: 1, retention: 2w}}
groups: {billing: {topics: [primary.orders]}, flink: {topics: [clicks]}}
steps:
  - {for: 2h, billing: copied, flink: copied}
  - {for: 3h, billing: stopped, flink: stopped}
alerts:
  - {alert: KafkaConsumerGroupLagging flink, from: 2h20m, to: end}
