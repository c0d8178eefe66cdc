source: [own test]
about: Old releases list groups only with DESCRIBE on the cluster.
zookeeper: {z1: {mode: standalone}}
brokers: {1: {release: "1.1", errors: {ListGroups: 31}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 6
every: 15s
alerts: [EvenkeelCollectorFailing]
says: [lacks Describe on the cluster]
