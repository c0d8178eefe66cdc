source: [confluentinc/kafka-images 64]
about: One lagging replica may still catch up. It must not hide that broker 2 then loses both followers.
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3]}, {replicas: [2, 3, 1]}]}}
polls: 3
status: healthy
then:
  - topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2]}, {replicas: [2, 3, 1]}]}}
    polls: 12
    every: 15s
    status: healthy
    alerts: [KafkaUnderReplicated]
  - topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2]}, {replicas: [2, 3, 1], isr: [2]}]}}
    polls: 5
    every: 15s
    status: warning
    says: [lost its followers]
    alerts: [KafkaUnderReplicated]
