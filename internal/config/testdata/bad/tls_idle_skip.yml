clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {insecure_skip_verify: true}
