source: [own test]
about: No group was ever permitted. The warning stays while the groups cannot be listed, and one permitted group resolves it.
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups: {secret: {error: 30}}
polls: 6
every: 15s
status: warning
alerts: [EvenkeelCollectorFailing]
says: [any consumer groups]
never_says: [some consumer groups]
then:
  - brokers: {1: {errors: {DescribeGroups: 14}}}
    groups: {secret: {error: 14}}
    says: [any consumer groups]
  - brokers: {1: {}}
    groups: {secret: {error: 30}, billing: {commits: {orders: {0: 100}}}}
    alerts: []
  - groups: {billing: {error: 14}}
    never_says: [any consumer groups]
