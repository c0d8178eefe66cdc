source: [own test]
about: >-
  With kafka_exporter's ACLs, a KRaft controller only ever sends a denial. When all controllers die, the request times out instead.
  evenkeel must not keep repeating the old denial for minutes.
brokers: {1: {errors: {ListPartitionReassignments: 31, DescribeQuorum: 31, DescribeLogDirs: 31}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 11
every: 1m
status: healthy
then:
  - brokers: {1: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7, DescribeLogDirs: 31}}}
    polls: 6
    every: 15s
    alerts: [KafkaNoController]
