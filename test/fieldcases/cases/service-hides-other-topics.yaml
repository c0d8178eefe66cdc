source: [own test]
about: A service denies a made-up topic to a team, so other topics may be hidden.
brokers: {1: {release: redpanda}}
describes: {topics: [shop-], groups: [shop-]}
topics:
  orders: {partitions: [{replicas: [1], end: 100}]}
  shop-feed: {partitions: [{replicas: [1], end: 100}]}
groups: {shop-billing: {commits: {shop-feed: {0: 100}}}}
polls: 8
every: 15s
status: healthy
says: [topics are hidden]
