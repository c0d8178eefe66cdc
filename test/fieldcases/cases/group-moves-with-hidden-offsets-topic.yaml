source: [evenkeel test/demo]
about: >-
  ACLs hide the offsets topic, so no metadata shows that the coordinator moves. The old coordinator says so, and the group
  stays. When the group is deleted later, it goes at once.
config:
  groups: {objectives: [{match: "^invoices$", max_lag: 5m}]}
  owners: [{name: billing, groups: "^invoices$"}]
describes: {cluster: true, topics: [orders], groups: [""]}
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
  - groups:
      invoices: {coordinator: 1, unlisted: true, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
    polls: 1
    never_says: [does not apply to any consumer group]
    expect:
      kafka_consumergroup_status{consumergroup="invoices",status="unknown"}: 1
  - groups:
      invoices: {coordinator: 1, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
    polls: 1
    expect:
      kafka_consumergroup_lag_sum{consumergroup="invoices"}: 0
  - groups: {invoices: null}
    polls: 1
    says: [in groups.objectives does not apply to any consumer group]
    expect:
      kafka_consumergroup_status{consumergroup="invoices"}: absent
