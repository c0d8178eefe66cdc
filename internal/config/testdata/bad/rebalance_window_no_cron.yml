clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    rebalance: {windows: [{duration: 4h}]}
