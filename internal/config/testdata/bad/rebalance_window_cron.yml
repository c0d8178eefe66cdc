clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    rebalance: {windows: [{cron: 0 1 * *, duration: 4h}]}
