source: [dpkp/kafka-python 1418]
about: >-
  A member exceeds max.poll.interval.ms with every batch, leaves and returns. Each rebalance lasts for several polls, but it ends,
  so this is a loop.
config: {groups: {objectives: [{match: ".*", max_lag: 5m, severity: warning}]}}
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups: {billing: {members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}}
polls: 3
then:
  - topics: {orders: {partitions: [{replicas: [1], end: 200}]}}
  - repeat: 4
    then:
      - groups: {billing: {members: [{assigned: {orders: [0]}}, {}], commits: {orders: {0: 100}}}}
        every: 30s
        polls: 5
      - groups: {billing: {state: PreparingRebalance, members: [{metadata: "", assignment: ""}], commits: {orders: {0: 100}}}}
        every: 30s
        polls: 5
  - alerts: [KafkaConsumerGroupLagging]
    says: [keeps rebalancing, increase that interval]
    never_says: [one rebalance]
