clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181, zk1:2181]
