source: [own test]
about: A user who excludes all groups needs no permission for them.
config: {groups: {exclude: ".*"}}
zookeeper: {z1: {mode: standalone}}
brokers: {1: {release: "1.1", errors: {ListGroups: 31}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 6
every: 15s
status: healthy
alerts: []
