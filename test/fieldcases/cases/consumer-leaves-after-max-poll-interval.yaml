source: [a trial]
about: >-
  The only consumer takes longer than max.poll.interval.ms for a batch, and leaves the group. Its process keeps running, and a
  restart alone would not fix that, so the advice should name this cause.
config: {groups: {objectives: [{match: ".*", max_lag: 1m}]}}
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups: {billing: {members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}}
then:
  - topics: {orders: {partitions: [{replicas: [1], end: 200}]}}
    groups: {billing: {commits: {orders: {0: 100}}}}
    polls: 13
    every: 15s
    says: [is lagging, no members, restart its consumers, 'max\.poll\.interval\.ms']
