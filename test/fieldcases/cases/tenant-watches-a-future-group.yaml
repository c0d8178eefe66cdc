source: [own test]
about: A team has no group yet. The name in groups.watch shows that it has an ACL.
config: {groups: {watch: [shop-billing]}}
brokers: {1: {}}
describes: {topics: [shop-], groups: [shop-]}
topics: {shop-feed: {partitions: [{replicas: [1], end: 100}]}}
polls: 8
every: 15s
never_says: [any consumer groups]
