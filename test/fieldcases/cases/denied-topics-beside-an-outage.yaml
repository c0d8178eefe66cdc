source: [own test]
about: The only permitted topic goes offline, which is not a missing ACL.
zookeeper: {z1: {mode: standalone}}
brokers: {1: {}, 2: {}}
topics:
  __consumer_offsets: {partitions: [{replicas: [1], end_error: 29}]}
  secret: {partitions: [{replicas: [1], end_error: 29}]}
  orders: {partitions: [{replicas: [2], end: 100}]}
polls: 8
every: 15s
alerts: []
then:
  - {brokers: {2: {state: down}}, topics: {orders: {partitions: [{replicas: [2], leader: -1}]}}, polls: 8, every: 15s, never_says: [any topics]}
