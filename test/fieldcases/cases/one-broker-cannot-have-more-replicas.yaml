source: [Apicurio/apicurio-registry 1147]
about: >-
  The transaction log of the only broker has one replica and min.insync.replicas=2. One broker cannot hold a second
  replica, so the first step is the setting, or another broker.
zookeeper: {z1: {mode: standalone}}
brokers: {1: {release: "2.8"}, 2: {state: down}}
topics: {__transaction_state: {configs: {min.insync.replicas: "2"}, partitions: [{replicas: [1]}]}}
polls: 3
alerts: [KafkaUnderMinISR]
says: ['min\.insync\.replicas to 1']
never_says: ['to do: Increase the replication factor']
then:
  - brokers: {2: {release: "2.8"}}
    polls: 2
    says: ['to do: Increase the replication factor']
