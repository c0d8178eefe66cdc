clusters:
  - name: prod
    zookeeper:
      servers: [zk1:2181]
      tls: {enabled: true, ca_file: testdata/none.pem}
