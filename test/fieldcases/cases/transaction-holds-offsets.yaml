source: [evenkeel docs/lag.md]
about: A transaction has committed offsets of a group and stays open, so its consumers cannot start. Another group stalls by itself.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}}
topics:
  orders: {partitions: [{replicas: [1], end: 100, age: 1h}]}
  __consumer_offsets: {partitions: [{replicas: [1], end: 100, open_from: 40}]}
groups:
  billing: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 50}}, pending: true}
  audit: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 50}}}
polls: 40
says: ['billing is lagging.*transaction in __consumer_offsets-0 has pending', 'audit is lagging.*a message that keeps failing']
