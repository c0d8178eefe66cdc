clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    poll:
      interval: 15s
      time_out: 10s
