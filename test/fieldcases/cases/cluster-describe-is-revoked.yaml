source: [own test]
about: A user loses DESCRIBE on the cluster. That warns, unlike a permission that it never had. Leaders and ISRs stay known.
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 2
status: healthy
then:
  - brokers: {1: {errors: {ListPartitionReassignments: 31, DescribeQuorum: 31, DescribeLogDirs: 31}}}
    polls: 8
    every: 15s
    status: warning
    alerts: [EvenkeelCollectorFailing]
    says: [can no longer check]
    never_says: [cannot read]
    expect:
      kafka_offline_partitions: 0
  - brokers: {1: {}}
    polls: 12
    every: 15s
    status: healthy
