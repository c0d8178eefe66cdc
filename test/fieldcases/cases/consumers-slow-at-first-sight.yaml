source: [samarthjindal.com kafka-consumer-lag-incident]
about: The group has never kept up while evenkeel was running. The alert should give both rates, and blame neither side.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{match: ".*", max_lag: 30s, severity: warning}]}}
brokers: {1: {}}
topics: {events: {partitions: [{replicas: [1], end: 0}, {replicas: [1], end: 0}]}}
groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 0, 1: 0}}}}
then:
  - {topics: {events: {partitions: [{replicas: [1], end: 900}, {replicas: [1], end: 900}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 90, 1: 90}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 1800}, {replicas: [1], end: 1800}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 180, 1: 180}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 2700}, {replicas: [1], end: 2700}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 270, 1: 270}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 3600}, {replicas: [1], end: 3600}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 360, 1: 360}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 4500}, {replicas: [1], end: 4500}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 450, 1: 450}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 5400}, {replicas: [1], end: 5400}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 540, 1: 540}}}}}
  - alerts: [KafkaConsumerGroupLagging]
    says: ['writing 200 messages/s', 'reading 20 messages/s']
    never_says: [slowed, sped up]
