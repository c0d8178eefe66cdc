clusters:
  - name: prod
    zookeeper: {servers: ["zk1:2181"]}
alerts: {overrides: {ZooKeeperSlow: {threshold: many}}}
