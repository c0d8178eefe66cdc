source: [cruise-control-for-kafka/cruise-control 231]
about: >
  The fetcher threads of broker 3 have died. It has been out of the same ISRs for 20 minutes and was not restarted. Waiting
  and looking at its disks will not help: its log and a restart will.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}, 2: {}, 3: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3]}, {replicas: [2, 3, 1]}, {replicas: [3, 1, 2]}]}}
polls: 3
then:
  - topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2]}, {replicas: [2, 3, 1], isr: [2, 1]}, {replicas: [3, 1, 2]}]}}
    polls: 300
    alerts: [KafkaUnderReplicated]
    says: [Replicas on broker 3, 'to do: .*(ReplicaFetcher|server\.log|[Rr]estart (the|this|that) (broker|follower))']
    never_says: ['(?i)wait']
