source: [sitewhere/sitewhere 966]
about: >-
  A busy server spends most of its time in fast syncs, and one sync takes 20 seconds. That is not a slow disk.
zookeeper:
  z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t100\nzk_sum_fsynctime\t200\nzk_connection_rejected\t0\n"}}
brokers:
  1: {}
topics:
  orders:
    partitions: [{replicas: [1], end: 100}]
status: healthy
then:
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t20100\nzk_sum_fsynctime\t50200\nzk_connection_rejected\t0\n"}}
    polls: 2
    every: 1m
    status: healthy
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t20101\nzk_sum_fsynctime\t70200\nzk_connection_rejected\t0\n"}}
    polls: 2
    every: 1m
    status: healthy
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t40101\nzk_sum_fsynctime\t120200\nzk_connection_rejected\t0\n"}}
    polls: 2
    every: 1m
    status: healthy
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t60101\nzk_sum_fsynctime\t170200\nzk_connection_rejected\t0\n"}}
    polls: 2
    every: 1m
    status: healthy
    alerts: []
