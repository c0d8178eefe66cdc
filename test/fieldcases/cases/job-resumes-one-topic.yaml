source: [variant of apxml.com on the lag of Flink jobs]
about: A job without members stops, and resumes only one of its topics. The other one is not a leftover.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{max_lag: 30s}]}}
brokers: {1: {}}
topics: {a: {partitions: [{replicas: [1], end: 10}]}, b: {partitions: [{replicas: [1], end: 10}]}}
groups: {job: {protocol: "", commits: {a: {0: 10}, b: {0: 10}}}}
polls: 3
then:
  - topics: {a: {partitions: [{replicas: [1], end: 20}]}, b: {partitions: [{replicas: [1], end: 900}]}}
    polls: 15
    alerts: [KafkaConsumerGroupLagging]
  - groups: {job: {protocol: "", commits: {a: {0: 20}, b: {0: 10}}}}
    polls: 15
    alerts: [KafkaConsumerGroupLagging]
