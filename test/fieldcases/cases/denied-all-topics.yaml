source: [own test]
about: All topics are hidden, first from the start and then by a revocation, which is no loss of metadata.
brokers: {1: {lacks: [orders, __consumer_offsets]}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups: {billing: {commits: {orders: {0: 100}}}}
polls: 6
every: 15s
status: warning
alerts: [EvenkeelCollectorFailing]
says: [any topics]
then:
  - brokers: {1: {}}
    alerts: []
  - brokers: {1: {lacks: [orders, __consumer_offsets]}}
    says: [has lost Describe on the topics]
  - polls: 1
    alerts: [EvenkeelCollectorFailing]
