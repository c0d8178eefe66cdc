# evenkeel starts without a state file. Groups that look retired stay silent, unless their objective is critical.
topics: {logs: {rate: 1, retention: 12h}, events: {rate: 1, retention: 1w}}
groups:
  overtaken: {topics: [logs]}
  overtaken-in-one-topic: {topics: [logs, events]}
  overtaken-later: {topics: [logs]}
  old: {topics: [events]}
  old-critical: {topics: [events]}
  cache-6513270e: {topics: [events]}
  cache-critical-6513270e: {topics: [events]}
  just-stopped-6513270e: {topics: [events]}
objectives: '[{match: critical, severity: critical}]'
steps:
  - for: 12h
    evenkeel: down
    old: stopped
    old-critical: stopped
    overtaken: reads
    overtaken-in-one-topic: reads
    overtaken-later: reads
    cache-6513270e: reads
    cache-critical-6513270e: reads
    just-stopped-6513270e: reads
  - {for: 4h, evenkeel: down, overtaken: stopped, overtaken-in-one-topic: stopped}
  - {for: 8h, evenkeel: down, overtaken-later: stopped}
  - {for: 150m, evenkeel: down, cache-6513270e: stopped, cache-critical-6513270e: stopped}
  - {for: 30m, evenkeel: down, just-stopped-6513270e: stopped}
  - {for: 2h}
alerts:
  - {alert: KafkaConsumerGroupLagging old-critical, from: 27h10m, to: end}
  - {alert: KafkaConsumerGroupLagging cache-critical-6513270e, from: 27h10m, to: end}
  - {alert: KafkaConsumerGroupLagging just-stopped-6513270e, from: 27h15m, to: end}
  - {alert: KafkaConsumerGroupWillLoseMessages overtaken-later, from: 27h15m, to: any}
  - {alert: KafkaConsumerGroupLostMessages overtaken-later, from: 28h30m, to: end}
  - {alert: KafkaConsumerGroupWillLoseMessages overtaken-in-one-topic, from: 27h15m, to: any}
  - {alert: KafkaConsumerGroupLostMessages overtaken-in-one-topic, from: 27h30m, to: end}
