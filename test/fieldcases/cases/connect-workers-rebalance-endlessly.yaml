source: [strimzi/strimzi-kafka-operator 3225]
about: The workers of Kafka Connect rebalance without end, so no connector runs. Two of three polls see it, for ten minutes.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}}
groups: {workers: {protocol: connect, state: Stable, members: [{metadata: "0001", assignment: "0001"}, {metadata: "0001", assignment: "0001"}]}}
polls: 15
then:
  - repeat: 10
    then:
      - {groups: {workers: {protocol: connect, state: Stable, members: [{metadata: "0001", assignment: "0001"}, {metadata: "0001", assignment: "0001"}]}}, polls: 5}
      - {groups: {workers: {protocol: connect, state: PreparingRebalance, members: [{metadata: "0001", assignment: "0001"}, {metadata: "0001", assignment: "0001"}]}}, polls: 5}
      - {groups: {workers: {protocol: connect, state: CompletingRebalance, members: [{metadata: "0001", assignment: "0001"}, {metadata: "0001", assignment: "0001"}]}}, polls: 5}
  - expect: {'kafka_consumergroup_status{status="ok"}': 0 or absent}
    says: ['(?i)workers.*rebalanc']
    never_says: [consumer]
    status: warning
    alerts: [KafkaGroupMembersMissing]
