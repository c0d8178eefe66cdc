source: [tulios/kafkajs 1575, streamshub/console 1543]
about: >
  One of three dedicated KRaft controllers has been down since before the last election: the leader has never heard from it
  (log end offset -1). With one more failure the cluster has no controller. For ZooKeeper this is ZooKeeperQuorumAtRisk.
brokers:
  1: {release: "4.1"}
  2: {release: "4.1"}
topics:
  orders: {partitions: [{replicas: [1, 2], end: 100}]}
quorum:
  leader: 3000
  voters: [{id: 3000, end: 100}, {id: 3001, end: 100}, {id: 3002, end: -1}]
  observers: [{id: 1, end: 100}, {id: 2, end: 100}]
polls: 3
status: warning
alerts: [KafkaQuorumAtRisk]
says: [Controller 3002]
expect:
  kafka_quorum_voter_up{node="3001"}: 1
  kafka_quorum_voter_up{node="3002"}: 0
then:
  # It is back.
  - quorum: {leader: 3000, voters: [{id: 3000, end: 100}, {id: 3001, end: 100}, {id: 3002, end: 99}]}
    status: healthy
    alerts: []
  # It stops while nothing is written to the metadata log.
  - quorum: {leader: 3000, voters: [{id: 3000, end: 100}, {id: 3001, end: 100}, {id: 3002, end: 100, behind: 30s}]}
    alerts: [KafkaQuorumAtRisk]
  # Five controllers can lose another one.
  - quorum: {leader: 3000, voters: [{id: 3000}, {id: 3001}, {id: 3002, behind: 1h}, {id: 3003}, {id: 3004}]}
    status: healthy
    alerts: []
    says: [Controller 3002]
  - quorum: {leader: 3000, voters: [{id: 3000}, {id: 3001}, {id: 3002, behind: 1h}, {id: 3003, end: -1}, {id: 3004}]}
    alerts: [KafkaQuorumAtRisk]
    says: [3 of 5]
  # A single controller is no fault.
  - quorum: {leader: 3000, voters: [{id: 3000}]}
    status: healthy
    alerts: []
