source: [own test]
about: >-
  A group is lagging, and evenkeel loses DESCRIBE on its topic. ZooKeeper still shows the topic, but brokers omit it from the
  group's offsets. Nobody has seen the lag end, so the alert stays.
zookeeper: {z1: {mode: standalone}}
config: {groups: {objectives: [{match: billing, max_lag: 5m, strict: true}]}}
brokers: {1: {}}
describes: {cluster: true, topics: [""], groups: [""]}
topics:
  orders: {partitions: [{replicas: [1], end: 100, age: 1h}]}
  clicks: {partitions: [{replicas: [1], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [1]}]}
groups: {billing: {commits: {orders: {0: 10}, clicks: {0: 100}}}}
polls: 12
every: 1m
alerts: [KafkaConsumerGroupLagging]
then:
  - describes: {topics: [clicks, __consumer_offsets]}
    groups: {billing: {commits: {clicks: {0: 100}}}}
    polls: 10
    every: 1m
    alerts: [EvenkeelCollectorFailing, KafkaConsumerGroupLagging]
    says: [permission denied]
  - describes: {topics: [""]}
    groups: {billing: {commits: {orders: {0: 100}}}}
    polls: 3
    alerts: []
