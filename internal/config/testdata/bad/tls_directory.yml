clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {enabled: true, cert_file: testdata/files/cert.pem, key_file: testdata}
