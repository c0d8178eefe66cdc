source: [pravega/zookeeper-operator 577]
about: >
  After a rolling restart, one server follows the leader at the same zxid, but lacks eight znodes. It answers its clients from
  that tree, and may become the leader. Only srvr is allowed, which has both numbers.
zookeeper:
  z1: {mode: leader}
  z2: {mode: follower}
  z3: {mode: follower}
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 10}]}}
status: healthy
then:
  - zookeeper:
      z3:
        mode: follower
        replies:
          srvr: |
            Zookeeper version: 3.8.4-1234567, built on 2024-02-12 22:16 UTC
            Latency min/avg/max: 0/0.5/12
            Received: 100
            Sent: 99
            Connections: 3
            Outstanding: 0
            Zxid: 0x100000020
            Mode: follower
            Node count: 132
    status: healthy
    alerts: []
  - polls: 21
    every: 15s
    status: warning
    says: [differs from that on the others]
    alerts: [ZooKeeperQuorumAtRisk]
  - zookeeper:
      z3: {mode: follower}
    polls: 5
    every: 15s
    status: healthy
    alerts: []
