source: [confluentinc/kafka-images 64]
about: Broker 3 is the only follower of two leaders. One slow broker explains the lag, and has the usual time to catch up.
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [1, 3]}, {replicas: [2, 3]}]}}
polls: 3
status: healthy
then:
  - topics: {orders: {partitions: [{replicas: [1, 3], isr: [1]}, {replicas: [2, 3], isr: [2]}]}}
    polls: 20
    every: 15s
    status: healthy
    alerts: [KafkaUnderReplicated]
