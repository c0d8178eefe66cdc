clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    ? [a, b]
    : 1
