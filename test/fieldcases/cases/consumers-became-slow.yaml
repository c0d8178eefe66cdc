source: [samarthjindal.com kafka-consumer-lag-incident]
about: The producers write 200 messages a second, as before. The consumers now read a tenth of that. The alert should say which side changed.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{match: ".*", max_lag: 30s, severity: warning}]}}
brokers: {1: {}}
topics: {events: {partitions: [{replicas: [1], end: 0}, {replicas: [1], end: 0}]}}
groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 0, 1: 0}}}}
then:
  - {topics: {events: {partitions: [{replicas: [1], end: 900}, {replicas: [1], end: 900}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 900, 1: 900}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 1800}, {replicas: [1], end: 1800}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 1800, 1: 1800}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 2700}, {replicas: [1], end: 2700}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 2700, 1: 2700}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 3600}, {replicas: [1], end: 3600}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 3600, 1: 3600}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 4500}, {replicas: [1], end: 4500}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 4500, 1: 4500}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 5400}, {replicas: [1], end: 5400}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 5400, 1: 5400}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 6300}, {replicas: [1], end: 6300}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 6300, 1: 6300}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 7200}, {replicas: [1], end: 7200}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 7200, 1: 7200}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 8100}, {replicas: [1], end: 8100}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 8100, 1: 8100}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 9000}, {replicas: [1], end: 9000}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 8190, 1: 8190}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 9900}, {replicas: [1], end: 9900}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 8280, 1: 8280}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 10800}, {replicas: [1], end: 10800}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 8370, 1: 8370}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 11700}, {replicas: [1], end: 11700}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 8460, 1: 8460}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 12600}, {replicas: [1], end: 12600}]}}, groups: {indexer: {members: [{assigned: {events: [0, 1]}}], commits: {events: {0: 8550, 1: 8550}}}}}
  - alerts: [KafkaConsumerGroupLagging]
    says: ['writing 200 messages/s', 'reading 20 messages/s', 'consumers have slowed down from 1[6-9]. ', what has slowed]
    never_says: [sped up, Add consumers]
