clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181]
      tls: {key_file: a.pem}
