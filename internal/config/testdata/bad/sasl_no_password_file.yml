clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: PLAIN, username: me, password_file: testdata/none}
