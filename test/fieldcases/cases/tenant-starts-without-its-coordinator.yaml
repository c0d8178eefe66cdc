source: [own test]
about: A team sees no group because its coordinator is unreachable, which is not a missing ACL.
brokers: {1: {}, 2: {state: unreachable}}
describes: {topics: [shop-], groups: [shop-]}
topics: {shop-feed: {partitions: [{replicas: [1], end: 100}]}}
groups: {shop-billing: {coordinator: 2, commits: {shop-feed: {0: 100}}}}
polls: 8
every: 15s
never_says: [any consumer groups]
