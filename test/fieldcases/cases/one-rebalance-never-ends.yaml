source: [confluentinc/kafka-rest 611]
about: >-
  A second member joins, and the first one sends heartbeats but no longer polls. Kafka waits for it for max.poll.interval.ms,
  so the group stays in a single rebalance. A longer interval makes the outage longer.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{match: ".*", max_lag: 45s, severity: warning}]}}
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups: {billing: {members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}}
polls: 3
then:
  - topics: {orders: {partitions: [{replicas: [1], end: 200}]}}
    groups: {billing: {state: PreparingRebalance, members: [{metadata: "", assignment: ""}, {metadata: "", assignment: ""}], commits: {orders: {0: 100}}}}
    polls: 30
    alerts: [KafkaConsumerGroupLagging]
    says: [looks like one rebalance, Find the member that has stopped polling]
    never_says: [keeps rebalancing, increase that interval]
  - groups: {billing: {members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}}
    alerts: [KafkaConsumerGroupLagging]
    never_says: [rebalanc]
