source: [linkedin/kafka-monitor 192, yahoo/CMAK 923]
about: >-
  A client host has reached maxClientCnxns and keeps trying. The rejections get a note, but no alert.
zookeeper:
  z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t100\nzk_sum_fsynctime\t200\nzk_connection_rejected\t7\n"}}
brokers:
  1: {}
topics:
  orders:
    partitions: [{replicas: [1], end: 100}]
status: healthy
then:
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t100\nzk_sum_fsynctime\t200\nzk_connection_rejected\t20\n"}}
    polls: 2
    every: 1m
    never_says: [maxClientCnxns]
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t100\nzk_sum_fsynctime\t200\nzk_connection_rejected\t40\n"}}
    polls: 2
    every: 1m
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t100\nzk_sum_fsynctime\t200\nzk_connection_rejected\t60\n"}}
    polls: 2
    every: 1m
    status: healthy
    alerts: []
    says: [maxClientCnxns]
    expect: {zk_connection_rejected: 60}
