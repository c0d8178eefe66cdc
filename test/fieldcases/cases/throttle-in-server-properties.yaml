source: [apache/kafka 1864]
about: Kafka reports a throttle rate from server.properties, but copies at full speed.
brokers:
  1: {release: "3.9"}
  2: {release: "3.9", configs: {follower.replication.throttled.rate: "100000"}, sources: {follower.replication.throttled.rate: 4}}
topics:
  orders:
    configs: {follower.replication.throttled.replicas: "*"}
    partitions: [{replicas: [1, 2], isr: [1], adding: [2], end: 400}]
says: [without a throttle]
then:
  # Somebody sets a rate for this broker.
  - brokers:
      2: {release: "3.9", configs: {follower.replication.throttled.rate: "100000"}, sources: {follower.replication.throttled.rate: 2}}
    polls: 10
    every: 15s
    says: [throttled to 100 kB/s per broker]
