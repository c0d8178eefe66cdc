clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: SCRAM-SHA-256, username: me, password: hunter2, password_file: testdata/good/same_without_defaults.yml}
