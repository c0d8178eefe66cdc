clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181]
      admin_server_port: 65536
