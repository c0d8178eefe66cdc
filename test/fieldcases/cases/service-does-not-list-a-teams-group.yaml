source: [own test]
about: A service does not list a group without members. evenkeel can read it by name, so the empty list is no sign of a missing ACL.
config: {groups: {watch: [shop-billing]}}
brokers: {1: {release: eventhubs}}
describes: {topics: [shop-], groups: [shop-]}
topics: {shop-feed: {partitions: [{replicas: [1], end: 100}]}}
groups: {shop-billing: {commits: {shop-feed: {0: 100}}}}
polls: 8
every: 15s
never_says: [consumer groups]
