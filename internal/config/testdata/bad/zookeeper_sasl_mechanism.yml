clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181]
      sasl: {mechanism: PLAIN, username: me, password: hunter2}
