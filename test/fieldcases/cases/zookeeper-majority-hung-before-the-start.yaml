source: [seen on ZooKeeper 3.9.5]
about: >
  Both followers have hung just before evenkeel starts. The leader still counts them, but can grant no session.
zookeeper:
  z1: {state: hanging}
  z2: {state: hanging}
  z3: {mode: leader, sessions: hanging, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tleader\nzk_synced_followers\t2\nzk_quorum_size\t3\n"}}
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 10}]}}
never_says: [does not seem to be a member]
expect:
  zk_ensemble_has_quorum: 0 or absent
  zk_ensemble_serving_voters: 1
