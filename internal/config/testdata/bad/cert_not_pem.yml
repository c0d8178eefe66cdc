clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {enabled: true, cert_file: testdata/files/secret, key_file: testdata/files/key.pem}
