source: [evenkeel test/demo]
about: >-
  A group is deleted while its coordinator moves. It stays for the poll that shows the new leader, and goes with the next.
config:
  groups: {objectives: [{match: "^invoices$", max_lag: 5m}]}
  owners: [{name: billing, groups: "^invoices$"}]
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders: {partitions: [{replicas: [1, 2, 3], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [2, 1, 3]}]}
groups:
  invoices: {coordinator: 2, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
polls: 3
expect:
  kafka_consumergroup_lag_sum{consumergroup="invoices"}: 0
then:
  - topics:
      __consumer_offsets: {partitions: [{replicas: [2, 1, 3], leader: 1}]}
    groups: {invoices: null}
    polls: 1
    never_says: [does not apply to any consumer group]
    expect:
      kafka_consumergroup_status{consumergroup="invoices",status="unknown"}: 1
  - polls: 1
    says: [in groups.objectives does not apply to any consumer group]
    expect:
      kafka_consumergroup_status{consumergroup="invoices"}: absent
