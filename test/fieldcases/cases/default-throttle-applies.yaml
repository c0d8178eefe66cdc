source: [apache/kafka 8906]
about: In Kafka 3.9 and later, the default throttle rate limits each broker.
brokers:
  1: {release: "3.9"}
  2: {release: "3.9", configs: {follower.replication.throttled.rate: "100000"}, sources: {follower.replication.throttled.rate: 3}}
topics:
  orders:
    configs: {follower.replication.throttled.replicas: "*"}
    partitions: [{replicas: [1, 2], isr: [1], adding: [2], end: 400}]
says: [throttled to 100 kB/s per broker]
