source: [own test]
about: The declared minimum ISR applies only while topic configs are denied, even after a revocation. Advice that changes a topic says to check the assumption first.
config: {kafka: {min_insync_replicas: 2}}
brokers: {1: {release: "2.8"}}
kraft: false
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 2
status: healthy
never_says: [assumes]
expect:
  kafka_topic_min_in_sync_replicas: 1
then:
  - brokers: {1: {release: "2.8", errors: {DescribeConfigs: 29}}}
    polls: 8
    every: 1m
    alerts: [KafkaUnderMinISR]
    says: [this assumes min.insync.replicas=2, Check that min.insync.replicas is 2 for topic orders]
  - brokers: {1: {release: "2.8"}}
    polls: 8
    every: 1m
    status: healthy
    never_says: [assumes]
