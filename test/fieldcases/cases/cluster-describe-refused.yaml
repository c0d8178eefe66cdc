source: [kafbat/kafka-ui 1672, kafbat/kafka-ui 1809]
about: The user may describe topics and groups only. A dead letter that creates its topic alerts, and the alert ends when the topic is deleted.
config: {poll: {interval: 4s, timeout: 4s}, topics: {objectives: [{match: dlq$, expect: nothing}]}}
brokers: {1: {release: "4.1", confluent: true, log_dirs: {}, errors: {DescribeQuorum: 31, ListPartitionReassignments: 31}}, 2: {release: "4.1", confluent: true, log_dirs: {}, errors: {DescribeQuorum: 31, ListPartitionReassignments: 31}}, 3: {release: "4.1", confluent: true, log_dirs: {}, errors: {DescribeQuorum: 31, ListPartitionReassignments: 31}}}
topics:
  __consumer_offsets:
  a.dlq: {partitions: [{replicas: [1, 2, 3]}]}
  b.dlq: {partitions: [{replicas: [1, 2, 3]}]}
groups: {billing: {members: [{subscribed: [a.dlq], assigned: {a.dlq: [0]}}], commits: {a.dlq: {0: 0}}}}
polls: 30
alerts: []
then:
  - topics: {b.dlq: {partitions: [{replicas: [1, 2, 3], end: 1}]}, new.dlq: {partitions: [{replicas: [1, 2, 3], end: 1}]}}
    polls: 30
    says: [b.dlq received, new.dlq received]
  - topics: {b.dlq: null, new.dlq: null}
    polls: 5
    alerts: []
