source: [MassTransit/MassTransit 4159]
about: >-
  A member keeps up with one partition and never commits the other, so no backlog explains the wait.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{match: ".*", max_lag: 20s, severity: warning}]}}
brokers: {1: {}}
topics: {jobs: {partitions: [{replicas: [1], end: 10}, {replicas: [1], end: 10}]}}
groups: {workers: {members: [{assigned: {jobs: [0, 1]}}], commits: {jobs: {0: 10, 1: 10}}}}
then:
  - topics: {jobs: {partitions: [{replicas: [1], end: 1010}, {replicas: [1], end: 1010}]}}
    groups: {workers: {members: [{assigned: {jobs: [0, 1]}}], commits: {jobs: {0: 1010, 1: 10}}}}
    polls: 3
  - topics: {jobs: {partitions: [{replicas: [1], end: 1020}, {replicas: [1], end: 1020}]}}
    groups: {workers: {members: [{assigned: {jobs: [0, 1]}}], commits: {jobs: {0: 1020, 1: 10}}}}
    polls: 3
  - topics: {jobs: {partitions: [{replicas: [1], end: 1030}, {replicas: [1], end: 1030}]}}
    groups: {workers: {members: [{assigned: {jobs: [0, 1]}}], commits: {jobs: {0: 1030, 1: 10}}}}
    polls: 3
  - topics: {jobs: {partitions: [{replicas: [1], end: 1040}, {replicas: [1], end: 1040}]}}
    groups: {workers: {members: [{assigned: {jobs: [0, 1]}}], commits: {jobs: {0: 1040, 1: 10}}}}
    polls: 3
  - topics: {jobs: {partitions: [{replicas: [1], end: 1050}, {replicas: [1], end: 1050}]}}
    groups: {workers: {members: [{assigned: {jobs: [0, 1]}}], commits: {jobs: {0: 1050, 1: 10}}}}
    polls: 3
  - topics: {jobs: {partitions: [{replicas: [1], end: 1060}, {replicas: [1], end: 1060}]}}
    groups: {workers: {members: [{assigned: {jobs: [0, 1]}}], commits: {jobs: {0: 1060, 1: 10}}}}
    polls: 3
  - topics: {jobs: {partitions: [{replicas: [1], end: 1070}, {replicas: [1], end: 1070}]}}
    groups: {workers: {members: [{assigned: {jobs: [0, 1]}}], commits: {jobs: {0: 1070, 1: 10}}}}
    polls: 3
  - alerts: [KafkaConsumerGroupLagging]
    expect:
      kafka_consumergroup_status{status="stalled"}: 1
    says: [a message that keeps failing, restarting its member]
    never_says: [Add consumers]
