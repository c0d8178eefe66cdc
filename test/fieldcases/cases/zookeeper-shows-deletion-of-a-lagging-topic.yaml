source: [own test]
about: >-
  A group is lagging in a topic, which is then deleted along with its ACL. Brokers would deny a request for it, but no ACL hides
  a topic in ZooKeeper, so evenkeel knows that the lag has ended.
zookeeper: {z1: {mode: standalone}}
config: {groups: {objectives: [{match: billing, max_lag: 5m, strict: true}]}}
brokers: {1: {}}
describes: {cluster: true, topics: [orders, clicks, __consumer_offsets], groups: [""]}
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
    topics: {orders: null}
    groups: {billing: {commits: {clicks: {0: 100}}}}
    alerts: []
