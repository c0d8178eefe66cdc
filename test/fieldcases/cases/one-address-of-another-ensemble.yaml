source: [besthub.dev how-to-diagnose-and-fix-a-dual-leader-zookeeper-cluster]
about: >
  One of five addresses is the leader of somebody else's ensemble. Its zxid and node count differ from those of the other
  four. Nothing has to be lost: the address is wrong.
zookeeper:
  z1: {mode: follower}
  z2: {mode: follower}
  z3: {mode: follower}
  z4: {mode: leader, replies: {srvr: "Zookeeper version: 3.8.4-1234567, built on 2024-02-12 22:16 UTC\nLatency min/avg/max: 0/0.5/12\nReceived: 9\nSent: 9\nConnections: 3\nOutstanding: 0\nZxid: 0x900000777\nMode: leader\nNode count: 5\n"}}
  z5: {mode: leader}
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
alerts: [ZooKeeperMultipleLeaders]
says: ['another ensemble than server', 'to do: Check that zookeeper\.servers']
never_says: [you will LOSE, Only]
