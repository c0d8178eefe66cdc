source: [forum.confluent.io/t/apache-kafka-3-0-and-kraft-quorum/2867]
about: >-
  Two nodes are both brokers and voters, and one dies. The other one answers, but cannot reach a controller. evenkeel knew
  the voters and sees that one of them refuses connections, so it should say that the quorum is lost, and which node to start.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}, 2: {}}
quorum: {leader: 1, voters: [{id: 1, end: 900}, {id: 2, end: 900}]}
topics: {events: {partitions: [{replicas: [1, 2], end: 100}, {replicas: [2, 1], end: 100}]}}
polls: 5
status: healthy
then:
  - brokers: {1: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}, 2: {state: unreachable}}
    polls: 30
    status: critical
    expect: {kafka_active_controllers: 0}
    alerts: [KafkaNoController]
    says: ['no active controller', 'the quorum is lost', 'Start node 2\.']
