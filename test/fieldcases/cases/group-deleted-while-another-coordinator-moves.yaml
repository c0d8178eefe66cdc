source: [evenkeel test/demo]
about: >-
  A group is deleted in the poll in which the other offsets partition gets a new leader. The group goes at once.
config:
  groups: {objectives: [{match: "^invoices$", max_lag: 5m}]}
  owners: [{name: billing, groups: "^invoices$"}]
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders: {partitions: [{replicas: [1, 2, 3], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [2, 1, 3]}, {replicas: [3, 2, 1]}]}
groups:
  invoices: {coordinator: 2, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
polls: 3
expect:
  kafka_consumergroup_lag_sum{consumergroup="invoices"}: 0
then:
  - topics:
      __consumer_offsets: {partitions: [{replicas: [2, 1, 3]}, {replicas: [3, 2, 1], leader: 2}]}
    groups: {invoices: null}
    polls: 1
    says: [in groups.objectives does not apply to any consumer group]
    expect:
      kafka_consumergroup_status{consumergroup="invoices"}: absent
