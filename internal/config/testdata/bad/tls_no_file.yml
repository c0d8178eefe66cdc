clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {enabled: true, ca_file: testdata/none.pem}
