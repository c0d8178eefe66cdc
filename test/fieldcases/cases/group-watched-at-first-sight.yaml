source: [variant of kedacore/keda 1962]
about: >
  evenkeel has no state file. A topic that a group is not seen to consume alerts only if the configuration says that the
  group matters. The same holds for a job without members, and for a topic without any commit.
config:
  poll: {interval: 3s, timeout: 3s}
  groups: {watch: [watched, watched-job, watched-new], objectives: [{match: ^paymnets-}, {max_lag: 30s}]}
brokers: {1: {}}
topics: {a: {partitions: [{replicas: [1], end: 10}]}, b: {partitions: [{replicas: [1], end: 10}]}}
groups:
  plain: {members: [{subscribed: [a], assigned: {a: [0]}}], commits: {a: {0: 10}, b: {0: 10}}}
  plain-job: {protocol: "", commits: {a: {0: 5}, b: {0: 10}}}
  watched: {members: [{subscribed: [a], assigned: {a: [0]}}], commits: {a: {0: 10}, b: {0: 10}}}
  watched-job: {protocol: "", commits: {a: {0: 5}, b: {0: 10}}}
  watched-new: {members: [{subscribed: [a, b], assigned: {a: [0], b: [0]}}], commits: {a: {0: 10}}}
polls: 3
status: healthy
says: [paymnets]
then:
  - topics: {b: {partitions: [{replicas: [1], end: 90}]}}
    groups:
      plain-job: {protocol: "", commits: {a: {0: 10}, b: {0: 10}}}
      watched-job: {protocol: "", commits: {a: {0: 10}, b: {0: 10}}}
    polls: 15
    alerts: [KafkaConsumerGroupLagging]
    says: [--delete-offsets --group watched --topic b, --delete-offsets --group watched-job --topic b]
    never_says: [plain]
    expect:
      kafka_consumergroup_status{consumergroup=~"plain.*",status="ok"}: 1
      kafka_problem_start_timestamp_seconds{consumergroup="watched"}: present
      kafka_problem_start_timestamp_seconds{consumergroup="watched-job"}: present
      kafka_problem_start_timestamp_seconds{consumergroup="watched-new"}: present
