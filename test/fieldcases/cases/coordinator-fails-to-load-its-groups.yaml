source: [apache/kafka 20907]
about: >-
  In Kafka 4, a coordinator that fails to load a partition of __consumer_offsets stays its leader. It lists none of its groups, without an
  error, and denies being their coordinator, as all other brokers do. The group cannot join or commit. It has not been deleted.
  The broker's other partition works, and a group that is deleted there goes at once.
config:
  groups: {objectives: [{match: "^billing$", max_lag: 5m}]}
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders: {partitions: [{replicas: [1, 2, 3], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [1, 2, 3]}, {replicas: [1, 2, 3]}]}
groups:
  billing: {coordinator: 1, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
  b: {coordinator: 1, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
polls: 3
status: healthy
then:
  # Any move of a coordinator looks like this for a moment.
  - groups: {billing: {coordinator: 1, unlisted: true, error: 16}}
    polls: 3
    every: 15s
    status: healthy
  - polls: 10
    every: 1m
    status: warning
    alerts: [KafkaBrokerNotReady]
    says: [Broker 1 .* is not serving, leads __consumer_offsets-1, 1 group cannot, billing, Restart broker 1]
    never_says: [does not apply to any consumer group, __consumer_offsets-0]
    expect:
      kafka_consumergroup_status{consumergroup="billing",status="unknown"}: 1
  - groups: {b: null}
    polls: 1
    status: warning
    expect:
      kafka_consumergroup_status{consumergroup="b"}: absent
  - groups:
      billing: {coordinator: 1, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
    polls: 2
    status: healthy
