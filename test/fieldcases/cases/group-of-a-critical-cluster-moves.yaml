source: [evenkeel test/demo]
about: A group misses its critical objective while its coordinator moves. The cluster stays critical.
config: {poll: {interval: 200ms, timeout: 10s}, groups: {objectives: [{match: "^invoices$", max_lag: 500ms, severity: critical}]}}
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders: {partitions: [{replicas: [1, 2, 3], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [2, 1, 3]}]}
groups:
  invoices: {coordinator: 2, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
polls: 3
then:
  - topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 900}]}}
    polls: 7
    status: critical
  - groups:
      invoices: {coordinator: 1, unlisted: true, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
    polls: 1
    status: critical
  - topics:
      __consumer_offsets: {partitions: [{replicas: [2, 1, 3], leader: 1}]}
    polls: 1
    status: critical
  - groups:
      invoices: {coordinator: 1, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
    polls: 1
    status: critical
