clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  labels: {dc: a, dc: b}
