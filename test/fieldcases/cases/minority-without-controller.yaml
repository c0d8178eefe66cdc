source: [forum.confluent.io/t/apache-kafka-3-0-and-kraft-quorum/2867]
about: >-
  evenkeel and one broker are cut off from the other brokers and from the dedicated controllers, which may be working.
  The death of their machines looks the same, so the alert fires on time, and names both causes.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}, 2: {}, 3: {}}
topics: {events: {partitions: [{replicas: [1, 2, 3], end: 100}]}}
polls: 5
status: healthy
then:
  - brokers: {1: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}, 2: {state: hanging}, 3: {state: hanging}}
    polls: 30
    expect: {kafka_active_controllers: 0}
    says: ['no active controller.*may also be cut off']
  - brokers: {2: {state: unreachable}, 3: {state: unreachable}}
    polls: 30
    expect: {kafka_active_controllers: 0}
    never_says: ['quorum is lost', 'Start node', 'also the controllers']
