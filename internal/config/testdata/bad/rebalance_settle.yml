clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    rebalance: {settle: -5m}
