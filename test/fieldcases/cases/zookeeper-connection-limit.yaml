source: [linkedin/kafka-monitor 192, yahoo/CMAK 923]
about: Programs on evenkeel's host keep so many connections open that the servers close every other one at once (maxClientCnxns). Dead servers behind a proxy look the same.
zookeeper:
  z1: {state: closing}
  z2: {state: closing}
  z3: {state: closing}
brokers:
  1: {}
topics:
  orders:
    partitions: [{replicas: [1], end: 100}]
status: unknown
alerts: [ZooKeeperQuorumLost]
says: ['only evenkeel is cut off.*to do: [^.]*\.? ?Check that the ZooKeeper servers are running.*connections per host']
expect:
  zk_ensemble_has_quorum: absent
