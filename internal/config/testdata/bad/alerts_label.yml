clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  evaluate: true
  labels: {odd key: a}
