source: [evenkeel on Kafka 4.4]
about: >-
  Broker 1 has just become a leader when a follower dies and the controllers lose their quorum. Nobody can shrink the ISR,
  so the high watermark never catches up, and the leader serves no offset. That is part of the outage.
brokers: {1: {}, 2: {}, 3: {}, 4: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [1, 4], end: 100}]}}
polls: 2
then:
  - brokers:
      1: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}
      2: {state: unreachable}
      3: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}
      4: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}
    topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100, end_error: 78}, {replicas: [1, 4], end: 100}]}}
    polls: 16
    every: 30s
    expect:
      kafka_alert_firing{alert="KafkaNoController"}: present
      kafka_alert_firing{alert="KafkaBrokerNotReady"}: absent
