source: [own test]
about: A team deletes one group, and then loses the ACL for its only other one. That it may still describe the first name hides nothing.
brokers: {1: {}}
describes: {topics: [shop-], groups: [shop-, web-]}
topics: {shop-feed: {partitions: [{replicas: [1], end: 100}]}}
groups:
  shop-billing: {commits: {shop-feed: {0: 100}}}
  web-search: {commits: {shop-feed: {0: 100}}}
polls: 2
then:
  - groups: {shop-billing: null}
    polls: 2
    status: healthy
  - describes: {groups: [shop-]}
    polls: 8
    every: 15s
    status: warning
    says: [any consumer groups]
