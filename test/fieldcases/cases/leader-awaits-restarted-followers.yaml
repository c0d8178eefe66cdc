source: [confluentinc/kafka-images 64]
about: Both followers of broker 2 have restarted, and have the usual time to catch up.
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3]}, {replicas: [2, 3, 1]}]}}
polls: 3
status: healthy
then:
  - topics: {orders: {partitions: [{replicas: [1, 2, 3], leader: 2, isr: [2]}, {replicas: [2, 3, 1], isr: [2]}]}}
    brokers: {1: {state: down}, 3: {state: down}}
  - topics: {orders: {partitions: [{replicas: [1, 2, 3]}, {replicas: [2, 3, 1], isr: [2]}]}}
    brokers: {1: {}, 3: {}}
    polls: 20
    every: 15s
    status: healthy
    alerts: [KafkaUnderReplicated]
