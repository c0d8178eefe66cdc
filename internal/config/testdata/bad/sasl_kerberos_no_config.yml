clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: GSSAPI, username: evenkeel, password: hunter2, kerberos: {realm: A, config_file: testdata/none}}
