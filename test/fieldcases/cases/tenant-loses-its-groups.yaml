source: [own test]
about: A team with prefixed ACLs gets only notes, also after it has deleted all its groups. A group that it may no longer describe causes a warning.
brokers: {1: {}}
describes: {topics: [shop-], groups: [shop-, web-]}
topics:
  orders: {partitions: [{replicas: [1], end: 100}]}
  shop-feed: {partitions: [{replicas: [1], end: 100}]}
groups:
  foreign: {commits: {orders: {0: 100}}}
  shop-billing: {commits: {shop-feed: {0: 100}}}
  web-search: {commits: {shop-feed: {0: 100}}}
polls: 8
every: 15s
status: healthy
then:
  - describes: {groups: [shop-]}
    polls: 8
    every: 15s
    status: warning
    says: [some consumer groups]
  - describes: {groups: [shop-, web-]}
    status: healthy
  - groups: {shop-billing: null, web-search: null}
    polls: 8
    every: 2m
    status: healthy
    never_says: [consumer groups]
