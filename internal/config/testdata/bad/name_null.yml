clusters:
  - name:
    zookeeper: {servers: [zk1:2181]}
