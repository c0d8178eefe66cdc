clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {enabled: false, cert_file: a.pem}
