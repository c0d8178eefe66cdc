source: [evenkeel test/demo]
about: >-
  The coordinator moves away and back between two polls, and has loaded a stopped group just after ListGroups. The group stays.
config:
  groups: {objectives: [{match: "^invoices$", max_lag: 5m}]}
  owners: [{name: billing, groups: "^invoices$"}]
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders: {partitions: [{replicas: [1, 2, 3], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [2, 1, 3]}]}
groups:
  invoices: {coordinator: 2, commits: {orders: {0: 100}}}
polls: 3
expect:
  kafka_consumergroup_lag_sum{consumergroup="invoices"}: 0
then:
  - groups:
      invoices: {coordinator: 2, unlisted: true, commits: {orders: {0: 100}}}
    polls: 1
    never_says: [does not apply to any consumer group]
    expect:
      kafka_consumergroup_status{consumergroup="invoices",status="unknown"}: 1
  - groups:
      invoices: {coordinator: 2, commits: {orders: {0: 100}}}
    polls: 1
    expect:
      kafka_consumergroup_lag_sum{consumergroup="invoices"}: 0
