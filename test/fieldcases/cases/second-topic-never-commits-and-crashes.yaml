source: [variant of kedacore/keda 1962]
about: A watched group fails at the first message of a new topic. Its alert keeps firing when its consumers crash and return.
config: {poll: {interval: 3s, timeout: 3s}, groups: {watch: [w], objectives: [{max_lag: 30s}]}}
brokers: {1: {}}
topics: {a: {partitions: [{replicas: [1], end: 10}]}, b: {partitions: [{replicas: [1], end: 0}]}}
groups: {w: {members: [{subscribed: [a, b], assigned: {a: [0], b: [0]}}], commits: {a: {0: 10}}}}
polls: 3
then:
  - topics: {b: {partitions: [{replicas: [1], end: 90}]}}
    polls: 15
    alerts: [KafkaConsumerGroupLagging]
  - groups: {w: {commits: {a: {0: 10}}}}
    polls: 2
    alerts: [KafkaConsumerGroupLagging]
  - groups: {w: {members: [{subscribed: [a, b], assigned: {a: [0], b: [0]}}], commits: {a: {0: 10}}}}
    polls: 15
    alerts: [KafkaConsumerGroupLagging]
    expect: {'kafka_consumergroup_status{status="ok"}': 0 or absent}
