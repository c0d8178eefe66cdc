source: [strimzi/strimzi-kafka-operator 8436, strimzi/strimzi-kafka-operator 12499]
about: Strimzi runs MirrorMaker 2 without the heartbeat connector, so nothing shows when mirroring stops.
brokers:
  1: {}
topics:
  primary.checkpoints.internal: {partitions: [{replicas: [1], end: 500}]}
  primary.orders: {partitions: [{replicas: [1], end: 1000}]}
status: healthy
alerts: []
says: [mirroring from primary, primary\.heartbeats, max_silence]
