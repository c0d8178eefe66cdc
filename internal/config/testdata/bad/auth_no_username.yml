clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181]
      auth: {password_file: testdata/good/same_without_defaults.yml}
