source: [own test]
about: >-
  Broker 1 has just become a leader when a follower dies and ZooKeeper loses its quorum. Nobody can shrink the ISR, so the
  high watermark never catches up, and the leader serves no offset. That is part of the outage.
zookeeper: {z1: {mode: follower}, z2: {mode: follower}, z3: {mode: leader}}
brokers: {1: {}, 2: {}, 3: {}, 4: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [1, 4], end: 100}]}}
polls: 2
then:
  - zookeeper: {z1: {state: down}, z2: {state: down}, z3: {}}
    brokers: {2: {state: unreachable}}
    topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100, end_error: 78}, {replicas: [1, 4], end: 100}]}}
    polls: 16
    every: 30s
    expect:
      kafka_alert_firing{alert="ZooKeeperQuorumLost"}: present
      kafka_alert_firing{alert="KafkaBrokerNotReady"}: absent
