clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    rebalance: {exclude_brokers: [1, -1]}
