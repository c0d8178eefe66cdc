clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {enabled: true, cert_file: testdata/files/ca.pem, key_file: testdata/files/key.pem}
