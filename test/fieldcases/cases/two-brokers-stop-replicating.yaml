source: [confluentinc/kafka-images 64]
about: One lagging follower may still catch up. If neither of two brokers can fetch from the other, all replication has stopped.
brokers: {1: {}, 2: {}}
topics: {orders: {partitions: [{replicas: [1, 2]}, {replicas: [2, 1]}]}}
polls: 3
status: healthy
then:
  - topics: {orders: {partitions: [{replicas: [1, 2], isr: [1]}, {replicas: [2, 1]}]}}
    polls: 12
    every: 15s
    status: healthy
    alerts: [KafkaUnderReplicated]
  - topics: {orders: {partitions: [{replicas: [1, 2], isr: [1]}, {replicas: [2, 1], isr: [2]}]}}
    polls: 5
    every: 15s
    status: warning
    alerts: [KafkaUnderReplicated]
