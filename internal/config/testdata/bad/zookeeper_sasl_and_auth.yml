clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181]
      sasl: {mechanism: DIGEST-MD5, username: me, password: hunter2}
      auth: {username: me, password_file: testdata/files/secret}
