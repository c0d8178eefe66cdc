source: [MassTransit/MassTransit 4159]
about: >-
  Each slow member works through the backlog of one partition while its other one waits. Both keep committing.
  More consumers help. (A stuck partition whose member has nothing else to read must still be stalled.)
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{match: ".*", max_lag: 20s, severity: warning}]}}
brokers: {1: {}}
topics: {jobs: {partitions: [{replicas: [1], end: 10}, {replicas: [1], end: 10}, {replicas: [1], end: 10}, {replicas: [1], end: 10}]}}
groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 10, 2: 10, 3: 10}}}}
then:
  - {topics: {jobs: {partitions: [{replicas: [1], end: 1018}, {replicas: [1], end: 1018}, {replicas: [1], end: 1018}, {replicas: [1], end: 1018}]}}, groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 16, 2: 16, 3: 10}}}}, polls: 3}
  - {topics: {jobs: {partitions: [{replicas: [1], end: 1026}, {replicas: [1], end: 1026}, {replicas: [1], end: 1026}, {replicas: [1], end: 1026}]}}, groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 22, 2: 22, 3: 10}}}}, polls: 3}
  - {topics: {jobs: {partitions: [{replicas: [1], end: 1034}, {replicas: [1], end: 1034}, {replicas: [1], end: 1034}, {replicas: [1], end: 1034}]}}, groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 28, 2: 28, 3: 10}}}}, polls: 3}
  - {topics: {jobs: {partitions: [{replicas: [1], end: 1042}, {replicas: [1], end: 1042}, {replicas: [1], end: 1042}, {replicas: [1], end: 1042}]}}, groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 34, 2: 34, 3: 10}}}}, polls: 3}
  - {topics: {jobs: {partitions: [{replicas: [1], end: 1050}, {replicas: [1], end: 1050}, {replicas: [1], end: 1050}, {replicas: [1], end: 1050}]}}, groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 40, 2: 40, 3: 10}}}}, polls: 3}
  - {topics: {jobs: {partitions: [{replicas: [1], end: 1058}, {replicas: [1], end: 1058}, {replicas: [1], end: 1058}, {replicas: [1], end: 1058}]}}, groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 46, 2: 46, 3: 10}}}}, polls: 3}
  - {topics: {jobs: {partitions: [{replicas: [1], end: 1066}, {replicas: [1], end: 1066}, {replicas: [1], end: 1066}, {replicas: [1], end: 1066}]}}, groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 52, 2: 52, 3: 10}}}}, polls: 3}
  - {topics: {jobs: {partitions: [{replicas: [1], end: 1074}, {replicas: [1], end: 1074}, {replicas: [1], end: 1074}, {replicas: [1], end: 1074}]}}, groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 58, 2: 58, 3: 10}}}}, polls: 3}
  - {topics: {jobs: {partitions: [{replicas: [1], end: 1082}, {replicas: [1], end: 1082}, {replicas: [1], end: 1082}, {replicas: [1], end: 1082}]}}, groups: {workers: {members: [{assigned: {jobs: [0, 1]}}, {assigned: {jobs: [2, 3]}}], commits: {jobs: {0: 10, 1: 64, 2: 64, 3: 10}}}}, polls: 3}
  - alerts: [KafkaConsumerGroupLagging]
    expect:
      kafka_consumergroup_status{status="slow"}: 1
    says: [Add consumers, 'partitions jobs-0, jobs-3: ', waiting for its turn, do not skip any messages, 2 clients on host]
    never_says: [Usual causes are]
