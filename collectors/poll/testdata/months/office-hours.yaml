# A consumer with office hours dies on a Tuesday at ten. Day 0 is a Monday.
topics: {orders: {rate: 10, retention: 30d}}
groups: {desk: {topics: [orders]}}
steps:
  - {for: 22d10h, desk: reads for 10h each 1d from 8h on weekdays}
  - {for: 3d, desk: stopped}
restarts: 2d
alerts:
  - {alert: KafkaConsumerGroupLagging desk, from: 22d10h20m, to: end}
learning: {until: 13d, alerts: 5}
