source: [own test]
about: The user may describe only the group of evenkeel's own lock, so it sees no consumer.
brokers: {1: {}}
describes: {topics: [""], groups: [evenkeel]}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups: {billing: {commits: {orders: {0: 100}}}, evenkeel: {protocol: evenkeel}}
polls: 8
every: 15s
says: [any consumer groups]
