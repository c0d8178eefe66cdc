clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181]
      sasl: {mechanism: DIGEST-MD5, username: me}
