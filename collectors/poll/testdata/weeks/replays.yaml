# Offsets are reset. Only a group that is catching up does not alert.
topics: {orders: {rate: 10, retention: 1w}}
groups: {fast: {topics: [orders]}, slow: {topics: [orders]}, started-late: {topics: [orders]}, dies: {topics: [orders]}, loops: {topics: [orders]}}
steps:
  - {for: 6h, fast: reads, slow: reads, started-late: reads, dies: reads, loops: reads}
  - {for: 3m, fast: reset to the start, slow: reset to the start, started-late: reset to the start, dies: reset to the start, loops: reset to the start}
  - {for: 1h, fast: reads 40/s, slow: reads 8/s, dies: reads 40/s, loops: reads 40/s}
  - {for: 1m, started-late: reads 40/s, dies: hangs, loops: reset to the start}
  - {for: 3h, loops: reads 40/s}
alerts:
  - {alert: KafkaConsumerGroupLagging slow, from: 6h15m, to: end}
  - {alert: KafkaConsumerGroupLagging started-late, from: 6h15m, to: 7h10m}
  - {alert: KafkaConsumerGroupLagging dies, from: 7h15m, to: end}
  - {alert: KafkaConsumerGroupLagging loops, from: 7h10m, to: 9h20m}
