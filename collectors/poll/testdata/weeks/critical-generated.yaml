# The alert of a new critical group with a generated name keeps firing when its members die.
topics: {orders: {rate: 10, retention: 1w}}
groups: {payments-20261228: {topics: [orders]}, app: {topics: [orders]}}
objectives: '[{match: payments, severity: critical}]'
steps:
  - {for: 1h, app: reads, payments-20261228: deleted}
  - {for: 1h, payments-20261228: reads}
  - {for: 1h, payments-20261228: hangs}
  - {for: 1h, payments-20261228: stopped}
alerts: [{alert: KafkaConsumerGroupLagging payments-20261228, from: 2h20m, to: end}]
