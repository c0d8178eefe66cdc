source: [own test]
about: A user who excludes all groups is not asked to grant an ACL for them.
config: {groups: {exclude: ".*"}}
brokers: {1: {}}
describes: {topics: [""]}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups: {billing: {commits: {orders: {0: 100}}}}
polls: 8
every: 15s
status: healthy
