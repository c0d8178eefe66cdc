clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {enabled: true, ca_file: testdata/files/truststore.jks, cert_file: testdata/files/ca-first.pem, key_file: testdata/files/key.pem}
    zookeeper:
      servers: [zk1:2181]
      tls: {enabled: true, ca_file: testdata/files/ca.der}
