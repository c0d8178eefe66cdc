source: [bitnami/charts 14116]
about: The inter-broker address of one of three brokers is wrong. It has no metadata, and the others are fine.
zookeeper: {z1: {mode: standalone}}
brokers: {1: {}, 2: {}, 3: {uninformed: true}}
topics: {test: {partitions: [{replicas: [1, 2]}, {replicas: [2, 1]}, {replicas: [3], end_error: 3}]}}
status: critical
alerts: [KafkaMetadataOutdated]
says: ['Broker 3 .* has not received any metadata from the controller', 'advertised\.listeners']
never_says: ['Broker [12] ']
