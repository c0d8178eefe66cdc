clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181]
      auth: {username: me, password_file: testdata/none}
