source: [own test]
about: ZooKeeper shows the topics, but the brokers deny all of them.
zookeeper: {z1: {mode: standalone}}
brokers: {1: {errors: {ListOffsets: 29}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 6
every: 15s
alerts: [EvenkeelCollectorFailing]
says: [any topics]
never_says: [KafkaOfflinePartitions]
then:
  - brokers: {1: {}}
    alerts: []
