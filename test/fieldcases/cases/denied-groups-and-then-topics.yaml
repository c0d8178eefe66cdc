source: [own test]
about: The problem about topics grants all ACLs, so it replaces the one about groups.
zookeeper: {z1: {mode: standalone}}
brokers: {1: {}}
describes: {topics: [""]}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 8
every: 15s
says: [any consumer groups]
then:
  - describes: {topics: []}
    polls: 8
    every: 15s
    says: [any topics]
    never_says: [any consumer groups]
