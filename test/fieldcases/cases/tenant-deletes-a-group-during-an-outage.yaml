source: [own test]
about: >-
  ACLs hide the offsets topic, and a broker is unreachable. A group that its coordinator describes as dead is deleted,
  while the group of the unreachable broker stays unknown.
brokers: {1: {}, 2: {}}
describes: {topics: [shop-], groups: [shop-]}
topics: {shop-feed: {partitions: [{replicas: [1], end: 100}]}}
groups:
  shop-billing: {coordinator: 1, members: [{assigned: {shop-feed: [0]}}], commits: {shop-feed: {0: 100}}}
  shop-search: {coordinator: 2, members: [{assigned: {shop-feed: [0]}}], commits: {shop-feed: {0: 100}}}
polls: 2
then:
  - brokers: {2: {state: unreachable}}
    polls: 2
  - groups: {shop-billing: null}
    polls: 4
    every: 1m
    expect:
      kafka_consumergroup_status{consumergroup="shop-billing"}: absent
      kafka_consumergroup_status{consumergroup="shop-search",status="unknown"}: 1
