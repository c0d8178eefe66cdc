source: [own test]
about: The ACL of a group is revoked while its coordinator is unreachable. The group does not count as deleted when the coordinator is back.
brokers: {1: {}, 2: {}}
describes: {topics: [shop-], groups: [shop-, web-]}
topics: {shop-feed: {partitions: [{replicas: [1], end: 100}]}}
groups:
  shop-billing: {commits: {shop-feed: {0: 100}}}
  web-search: {coordinator: 2, commits: {shop-feed: {0: 100}}}
polls: 2
then:
  - brokers: {2: {state: unreachable}}
    polls: 2
  - brokers: {2: {}}
    describes: {groups: [shop-]}
    polls: 8
    every: 15s
    says: [some consumer groups]
