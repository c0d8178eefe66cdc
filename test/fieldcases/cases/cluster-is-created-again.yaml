source: [evenkeel maintenance-scenes dev]
about: >
  A single node with a fixed cluster ID loses its volume. Producers create all topics again as they were, and the group is
  consuming. All earlier messages are gone, so this stays critical for as long as nobody accepts it.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}}
topics:
  __consumer_offsets: {id: old-offsets, partitions: [{replicas: [1]}]}
  orders: {id: old-orders, partitions: [{replicas: [1], end: 100}, {replicas: [1], end: 50}]}
groups: {billing: {members: [{subscribed: [orders], assigned: {orders: [0, 1]}}], commits: {orders: {0: 100, 1: 50}}}}
polls: 3
status: healthy
then:
  - {brokers: {1: {state: down}}, polls: 5}
  - brokers: {1: {}}
    topics:
      __consumer_offsets: {id: new-offsets, partitions: [{replicas: [1]}]}
      orders: {id: new-orders, partitions: [{replicas: [1], end: 5}, {replicas: [1], end: 3}]}
    groups: {billing: {members: [{subscribed: [orders], assigned: {orders: [0, 1]}}], commits: {orders: {0: 5, 1: 3}}}}
    polls: 45
    status: critical
    alerts: [KafkaMetadataLost]
    says: ['cluster was replaced', 'not planned.*restore', 'evenkeel accept --cluster=c']
    never_says: ['topics were lost']
  - {brokers: {1: {state: down}}, polls: 5, never_says: ['topics were lost']}
