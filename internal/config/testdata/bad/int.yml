clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    rebalance: {batch_size: 1.5}
