source: [evenkeel maintenance-scenes dev]
about: >
  The controllers lose their metadata, and clients create the topics that they use with the brokers' defaults. The cluster
  looks busy, but it was not replaced, so the advice is to restore it.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}, 2: {}}
topics:
  __consumer_offsets: {id: old-offsets, partitions: [{replicas: [1, 2]}]}
  orders: {id: old-orders, partitions: [{replicas: [1, 2], end: 100}]}
  payments: {id: old-payments, partitions: [{replicas: [2, 1], end: 100}]}
polls: 3
status: healthy
then:
  - topics:
      __consumer_offsets: {id: new-offsets, partitions: [{replicas: [1, 2]}]}
      orders: {id: new-orders, partitions: [{replicas: [1], end: 5}]}
      payments: null
    polls: 5
    status: critical
    says: ['3 topics were lost', 'Unless the cluster was replaced on purpose, restore', 'evenkeel accept --cluster=c']
  - topics: {payments: {id: new-payments, partitions: [{replicas: [2], end: 5}]}}
    polls: 5
    status: critical
    alerts: [KafkaMetadataLost]
