source: [own test]
about: No minimum ISR was ever permitted, so rejected writes would go unnoticed.
brokers: {1: {errors: {DescribeConfigs: 29}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 6
every: 15s
status: warning
alerts: [EvenkeelCollectorFailing]
says: [KafkaUnderMinISR.*cannot fire, Grant DescribeConfigs, set kafka.min_insync_replicas]
never_says: [disable]
then:
  - brokers: {1: {}}
    polls: 24
    every: 15s
    alerts: []
