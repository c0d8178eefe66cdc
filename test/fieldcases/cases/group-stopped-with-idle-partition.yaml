source: [variant of apxml.com on the lag of Flink jobs]
about: A group has just stopped. An expired marker in an idle partition does not make it unused.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{max_lag: 30s}]}}
brokers: {1: {}}
topics: {a: {partitions: [{replicas: [1], end: 100}, {replicas: [1], start: 8, end: 8}]}}
groups: {billing: {commits: {a: {0: 99, 1: 7}}}}
polls: 3
then:
  - topics: {a: {partitions: [{replicas: [1], end: 900}, {replicas: [1], start: 8, end: 8}]}}
    polls: 15
    alerts: [KafkaConsumerGroupLagging]
