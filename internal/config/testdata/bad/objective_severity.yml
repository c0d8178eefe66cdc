clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    groups: {objectives: [{match: a, severity: page}]}
