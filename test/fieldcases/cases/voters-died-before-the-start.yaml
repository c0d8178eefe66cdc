source: [forum.confluent.io/t/apache-kafka-3-0-and-kraft-quorum/2867]
about: Two of three combined nodes are already dead when evenkeel starts without a state file, so it cannot know the voters.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {errors: {ListPartitionReassignments: 7, DescribeQuorum: 7}}, 2: {state: unreachable}, 3: {state: unreachable}}
topics: {events: {partitions: [{replicas: [1, 2, 3], end: 100}]}}
expect: {kafka_active_controllers: 0}
says: ['no active controller', 'If the brokers are also the controllers, start brokers 2, 3\.']
