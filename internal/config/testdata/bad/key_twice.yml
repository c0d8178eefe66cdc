clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    poll:
      interval: 15s
      timeout: 10s
      interval: 5s
