source: [own test]
about: >-
  Under a team's ACLs, a group is lagging in one of its two topics. The other one is deleted along with its ACL, which changes nothing.
  Then the topic with the lag is deleted. Its ACL still exists, so evenkeel knows that the lag has ended.
config: {groups: {objectives: [{match: shop-billing, max_lag: 5m, strict: true}]}}
brokers: {1: {}}
describes: {cluster: false, topics: [shop-, clicks], groups: [shop-]}
topics:
  shop-orders: {partitions: [{replicas: [1], end: 100, age: 1h}]}
  shop-carts: {partitions: [{replicas: [1], end: 100}]}
  clicks: {partitions: [{replicas: [1], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [1]}]}
groups: {shop-billing: {commits: {shop-orders: {0: 10}, clicks: {0: 100}}}}
polls: 12
every: 1m
alerts: [KafkaConsumerGroupLagging]
then:
  - describes: {topics: [shop-]}
    topics: {clicks: null}
    groups: {shop-billing: {commits: {shop-orders: {0: 10}}}}
    polls: 3
    alerts: [KafkaConsumerGroupLagging]
  - topics: {shop-orders: null}
    groups: {shop-billing: {commits: {shop-carts: {0: 100}}}}
    polls: 2
    alerts: []
