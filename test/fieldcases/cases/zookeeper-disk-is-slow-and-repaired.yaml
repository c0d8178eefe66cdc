source: [sitewhere/sitewhere 966]
about: >-
  A server with few writes needs 1.5 seconds for each sync. The threshold for its queue does not matter. It is healthy once its syncs are fast again.
config: {alerts: {overrides: {ZooKeeperSlow: {threshold: 100}}}}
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
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t101\nzk_sum_fsynctime\t1700\nzk_connection_rejected\t0\n"}}
    polls: 2
    every: 1m
    status: healthy
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t102\nzk_sum_fsynctime\t3200\nzk_connection_rejected\t0\n"}}
    polls: 2
    every: 1m
    status: healthy
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t103\nzk_sum_fsynctime\t4700\nzk_connection_rejected\t0\n"}}
    polls: 2
    every: 1m
    status: warning
    alerts: [ZooKeeperSlow]
    says: ['takes 1\.5 s on average']
  - zookeeper:
      z1: {mode: standalone, allow: [srvr, mntr], replies: {mntr: "zk_server_state\tstandalone\nzk_cnt_fsynctime\t110\nzk_sum_fsynctime\t4720\nzk_connection_rejected\t0\n"}}
    polls: 2
    every: 1m
    status: healthy
