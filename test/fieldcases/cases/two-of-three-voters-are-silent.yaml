source: [forum.confluent.io/t/apache-kafka-3-0-and-kraft-quorum/2867]
about: >-
  Two of three combined nodes stop responding. The quorum works as long as the third node reaches a controller, and is
  lost once it does not.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}, 2: {}, 3: {}}
quorum: {leader: 2, voters: [{id: 1, end: 900}, {id: 2, end: 900}, {id: 3, end: 900}]}
topics: {events: {partitions: [{replicas: [1, 2, 3], end: 100}]}}
polls: 5
status: healthy
then:
  - brokers: {2: {state: hanging}, 3: {state: unreachable}}
    polls: 30
    expect: {kafka_active_controllers: 1}
    never_says: ['no active controller', 'quorum is lost']
  - brokers: {1: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}, 3: {state: hanging}}
    polls: 30
    status: critical
    expect: {kafka_active_controllers: 0}
    says: ['it needs 2 of 3 voters', 'Start nodes 2, 3\.']
