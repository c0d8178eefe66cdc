source: [evenkeel test/demo]
about: >-
  The leader of the offsets partition moves between the metadata request and ListGroups, and the new coordinator takes three
  more polls to list the group. The group stays all the time.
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
  - groups:
      invoices: {coordinator: 1, unlisted: true, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
    polls: 1
    never_says: [does not apply to any consumer group]
    expect:
      kafka_consumergroup_status{consumergroup="invoices",status="unknown"}: 1
  - topics:
      __consumer_offsets: {partitions: [{replicas: [2, 1, 3], leader: 1}]}
    groups:
      invoices: {coordinator: 1, unlisted: true, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
    polls: 1
    never_says: [does not apply to any consumer group]
    expect:
      kafka_consumergroup_status{consumergroup="invoices",status="unknown"}: 1
  - groups:
      invoices: {coordinator: 1, unlisted: true, error: 14, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
    polls: 1
    never_says: [does not apply to any consumer group]
    expect:
      kafka_consumergroup_status{consumergroup="invoices",status="unknown"}: 1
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
