clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    rebalance: {windows: [{cron: TZ=UTC 0 1 * * *, duration: 4h}]}
