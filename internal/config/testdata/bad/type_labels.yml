clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  labels: [a]
