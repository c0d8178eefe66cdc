source: [own test]
about: A user loses DESCRIBE on groups before there is any. It would never see one.
brokers: {1: {}}
describes: {topics: [""], groups: [""]}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 8
every: 15s
status: healthy
then:
  - describes: {groups: []}
    polls: 8
    every: 1m
    status: warning
    says: [any consumer groups]
