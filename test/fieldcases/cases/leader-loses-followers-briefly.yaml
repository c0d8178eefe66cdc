source: [confluentinc/kafka-images 64]
about: The followers of broker 2 are back within a minute, so there is nothing to do.
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3]}, {replicas: [2, 3, 1]}]}}
polls: 3
status: healthy
then:
  - topics: {orders: {partitions: [{replicas: [1, 2, 3]}, {replicas: [2, 3, 1], isr: [2]}]}}
    polls: 3
    every: 15s
    status: healthy
    alerts: [KafkaUnderReplicated]
  - topics: {orders: {partitions: [{replicas: [1, 2, 3]}, {replicas: [2, 3, 1]}]}}
    status: healthy
