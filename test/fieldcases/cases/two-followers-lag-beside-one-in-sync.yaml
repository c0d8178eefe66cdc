source: [confluentinc/kafka-images 64]
about: Brokers 3 and 4 are behind, but each leader has kept a follower. They have the usual time to catch up.
brokers: {1: {}, 2: {}, 3: {}, 4: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3, 4]}, {replicas: [2, 1, 3, 4]}]}}
polls: 3
status: healthy
then:
  - topics: {orders: {partitions: [{replicas: [1, 2, 3, 4], isr: [1, 2]}, {replicas: [2, 1, 3, 4], isr: [2, 1]}]}}
    polls: 20
    every: 15s
    status: healthy
    alerts: [KafkaUnderReplicated]
