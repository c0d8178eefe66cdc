clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    groups:
      objectives:
        - match: a
          lag: 1m
