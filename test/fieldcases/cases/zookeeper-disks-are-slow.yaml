source: [sitewhere/sitewhere 966]
about: >-
  Each sync of the transaction log takes 1.5 seconds, so every write does. Kafka writes rarely, so no queue forms and the average latency stays low.
  mntr reports the time of the syncs, which should be exported and should count as slow.
zookeeper:
  z1: {mode: leader, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tleader\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t100\nzk_sum_fsynctime\t200\nzk_max_fsynctime\t9\n"}}
  z2: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t100\nzk_sum_fsynctime\t200\nzk_max_fsynctime\t9\n"}}
  z3: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t100\nzk_sum_fsynctime\t200\nzk_max_fsynctime\t9\n"}}
brokers:
  1: {}
topics:
  orders:
    partitions: [{replicas: [1], end: 100}]
status: healthy
then:
  - zookeeper:
      z1: {mode: leader, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tleader\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t120\nzk_sum_fsynctime\t30200\nzk_max_fsynctime\t1500\n"}}
      z2: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t120\nzk_sum_fsynctime\t30200\nzk_max_fsynctime\t1500\n"}}
      z3: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t120\nzk_sum_fsynctime\t30200\nzk_max_fsynctime\t1500\n"}}
    polls: 4
    every: 15s
  - zookeeper:
      z1: {mode: leader, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tleader\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t140\nzk_sum_fsynctime\t60200\nzk_max_fsynctime\t1500\n"}}
      z2: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t140\nzk_sum_fsynctime\t60200\nzk_max_fsynctime\t1500\n"}}
      z3: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t140\nzk_sum_fsynctime\t60200\nzk_max_fsynctime\t1500\n"}}
    polls: 4
    every: 15s
  - zookeeper:
      z1: {mode: leader, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tleader\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t160\nzk_sum_fsynctime\t90200\nzk_max_fsynctime\t1500\n"}}
      z2: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t160\nzk_sum_fsynctime\t90200\nzk_max_fsynctime\t1500\n"}}
      z3: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t160\nzk_sum_fsynctime\t90200\nzk_max_fsynctime\t1500\n"}}
    polls: 4
    every: 15s
  - zookeeper:
      z1: {mode: leader, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tleader\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t180\nzk_sum_fsynctime\t120200\nzk_max_fsynctime\t1500\n"}}
      z2: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t180\nzk_sum_fsynctime\t120200\nzk_max_fsynctime\t1500\n"}}
      z3: {mode: follower, allow: [srvr, mntr], replies: {mntr: "zk_version\t3.8.4-1234567, built on 2024-02-12 22:16 UTC\nzk_server_state\tfollower\nzk_outstanding_requests\t0\nzk_znode_count\t140\nzk_cnt_fsynctime\t180\nzk_sum_fsynctime\t120200\nzk_max_fsynctime\t1500\n"}}
    polls: 4
    every: 15s
    status: warning
    alerts: [ZooKeeperSlow]
    says: ['disk']
    expect:
      zk_sum_fsynctime: 120200
