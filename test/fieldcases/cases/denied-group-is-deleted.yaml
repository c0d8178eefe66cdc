source: [own test]
about: With DESCRIBE on the cluster, brokers list a denied group. Its warning resolves when the group is deleted.
brokers: {1: {}}
describes: {cluster: true, topics: [""], groups: [shop-, web-]}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups:
  shop-billing: {commits: {orders: {0: 100}}}
  web-search: {commits: {orders: {0: 100}}}
polls: 2
then:
  - describes: {groups: [shop-]}
    polls: 8
    every: 15s
    status: warning
  - groups: {web-search: null}
    polls: 8
    every: 15s
    status: healthy
