source: [apache/kafka 8906]
about: Before Kafka 3.9, a broker reports the default throttle rate for all brokers, but copies at full speed.
zookeeper: {z1: {mode: standalone}}
brokers:
  1: {release: "2.8"}
  2: {release: "2.8", configs: {follower.replication.throttled.rate: "100000"}, sources: {follower.replication.throttled.rate: 3}}
topics:
  orders:
    configs: {follower.replication.throttled.replicas: "*"}
    partitions: [{replicas: [1, 2], isr: [1], end: 400}]
says: [Replication is lagging]
never_says: [is throttled, throttle is set]
then:
  # Somebody sets a rate for this broker.
  - brokers:
      2: {release: "2.8", configs: {follower.replication.throttled.rate: "100000"}, sources: {follower.replication.throttled.rate: 2}}
    polls: 10
    every: 15s
    says: [throttled to 100 kB/s per broker]
