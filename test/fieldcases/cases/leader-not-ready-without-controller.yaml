source: [evenkeel on Kafka 4.4]
about: >-
  The controllers have lost their quorum, and broker 1 serves no offset for a partition whose replicas all respond. The
  outage does not explain that, so the broker has its own alert.
brokers: {1: {}, 2: {}, 3: {}, 4: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [1, 4], end: 100}]}}
polls: 2
then:
  - brokers:
      1: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}
      2: {state: unreachable}
      3: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}
      4: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}
    topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [1, 4], end: 100, end_error: 78}]}}
    polls: 16
    every: 30s
    expect:
      kafka_alert_firing{alert="KafkaNoController"}: present
      kafka_alert_firing{alert="KafkaBrokerNotReady"}: present
