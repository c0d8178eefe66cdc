source: [confluentinc/confluent-kafka-python 1568]
about: >-
  After a client upgrade, the consumers process everything, but commit nothing. The advice should include that cause.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{match: ".*", max_lag: 20s, severity: warning}]}}
brokers: {1: {}}
topics: {events: {partitions: [{replicas: [1], end: 10}, {replicas: [1], end: 10}, {replicas: [1], end: 10}]}}
groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}
then:
  - {topics: {events: {partitions: [{replicas: [1], end: 22}, {replicas: [1], end: 22}, {replicas: [1], end: 22}]}}, groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}, polls: 3}
  - {topics: {events: {partitions: [{replicas: [1], end: 34}, {replicas: [1], end: 34}, {replicas: [1], end: 34}]}}, groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}, polls: 3}
  - {topics: {events: {partitions: [{replicas: [1], end: 46}, {replicas: [1], end: 46}, {replicas: [1], end: 46}]}}, groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}, polls: 3}
  - {topics: {events: {partitions: [{replicas: [1], end: 58}, {replicas: [1], end: 58}, {replicas: [1], end: 58}]}}, groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}, polls: 3}
  - {topics: {events: {partitions: [{replicas: [1], end: 70}, {replicas: [1], end: 70}, {replicas: [1], end: 70}]}}, groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}, polls: 3}
  - {topics: {events: {partitions: [{replicas: [1], end: 82}, {replicas: [1], end: 82}, {replicas: [1], end: 82}]}}, groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}, polls: 3}
  - {topics: {events: {partitions: [{replicas: [1], end: 94}, {replicas: [1], end: 94}, {replicas: [1], end: 94}]}}, groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}, polls: 3}
  - {topics: {events: {partitions: [{replicas: [1], end: 106}, {replicas: [1], end: 106}, {replicas: [1], end: 106}]}}, groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}, polls: 3}
  - {topics: {events: {partitions: [{replicas: [1], end: 118}, {replicas: [1], end: 118}, {replicas: [1], end: 118}]}}, groups: {workers: {members: [{assigned: {events: [0, 1, 2]}}], commits: {events: {0: 10, 1: 10, 2: 10}}}}, polls: 3}
  - alerts: [KafkaConsumerGroupLagging]
    says: ['to do: .*long batches.*failing or disabled commits']
