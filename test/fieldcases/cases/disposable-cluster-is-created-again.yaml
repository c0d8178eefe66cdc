source: [evenkeel maintenance-scenes dev]
about: >
  A disposable cluster returns with the same ID and without its topics. That is expected, and so is whatever is created next.
  If it stays down, that is still a problem.
config: {disposable: true, poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}}
topics:
  __consumer_offsets: {id: old-offsets, partitions: [{replicas: [1]}]}
  orders: {id: old-orders, partitions: [{replicas: [1], end: 100}, {replicas: [1], end: 50}]}
groups: {billing: {members: [{subscribed: [orders], assigned: {orders: [0, 1]}}], commits: {orders: {0: 100, 1: 50}}}}
polls: 3
status: healthy
then:
  - {brokers: {1: {state: down}}, polls: 5, status: critical}
  - {brokers: {1: {}}, topics: {__consumer_offsets: null, orders: null}, groups: {billing: null}, polls: 10, status: healthy, alerts: []}
  - {topics: {orders: {id: new-orders, partitions: [{replicas: [1], end: 5}]}}, polls: 10, status: healthy, alerts: []}
