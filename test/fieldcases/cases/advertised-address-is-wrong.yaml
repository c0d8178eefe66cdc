source: [Hurence/logisland 455]
about: The only broker advertises an address that does not lead to it. It answers at the bootstrap address, so its process runs. No client can work.
brokers: {1: {advertised: "127.0.0.1:1"}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
status: critical
alerts: [KafkaClusterUnreachable]
says: ['it responds at \S+ but advertises 127.0.0.1:1', advertised.listeners]
never_says: [Check that the process]
