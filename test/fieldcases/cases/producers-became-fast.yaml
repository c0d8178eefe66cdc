source: [samarthjindal.com kafka-consumer-lag-incident]
about: The consumers read 200 messages a second, as before. The producers now write ten times as many. A busier topic of the group has not changed.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{match: ".*", max_lag: 30s, severity: warning}]}}
brokers: {1: {}}
topics: {events: {partitions: [{replicas: [1], end: 0}]}, views: {partitions: [{replicas: [1], end: 0}]}}
groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 0}, views: {0: 0}}}}
then:
  - {topics: {events: {partitions: [{replicas: [1], end: 1800}]}, views: {partitions: [{replicas: [1], end: 90000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 1800}, views: {0: 90000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 3600}]}, views: {partitions: [{replicas: [1], end: 180000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 3600}, views: {0: 180000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 5400}]}, views: {partitions: [{replicas: [1], end: 270000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 5400}, views: {0: 270000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 7200}]}, views: {partitions: [{replicas: [1], end: 360000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 7200}, views: {0: 360000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 9000}]}, views: {partitions: [{replicas: [1], end: 450000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 9000}, views: {0: 450000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 10800}]}, views: {partitions: [{replicas: [1], end: 540000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 10800}, views: {0: 540000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 12600}]}, views: {partitions: [{replicas: [1], end: 630000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 12600}, views: {0: 630000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 14400}]}, views: {partitions: [{replicas: [1], end: 720000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 14400}, views: {0: 720000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 16200}]}, views: {partitions: [{replicas: [1], end: 810000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 16200}, views: {0: 810000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 34200}]}, views: {partitions: [{replicas: [1], end: 900000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 18000}, views: {0: 900000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 52200}]}, views: {partitions: [{replicas: [1], end: 990000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 19800}, views: {0: 990000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 70200}]}, views: {partitions: [{replicas: [1], end: 1080000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 21600}, views: {0: 1080000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 88200}]}, views: {partitions: [{replicas: [1], end: 1170000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 23400}, views: {0: 1170000}}}}, polls: 4}
  - {topics: {events: {partitions: [{replicas: [1], end: 106200}]}, views: {partitions: [{replicas: [1], end: 1260000}]}}, groups: {indexer: {members: [{assigned: {events: [0], views: [0]}}], commits: {events: {0: 25200}, views: {0: 1260000}}}}}
  - alerts: [KafkaConsumerGroupLagging]
    says: ['writing (1,99.|2,000) messages/s', 'reading 200 messages/s', 'producers have sped up from (19[89]|20[0-2]) ', which producer]
    never_says: [slowed]
