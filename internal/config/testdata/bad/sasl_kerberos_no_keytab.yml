clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: GSSAPI, username: evenkeel, kerberos: {realm: A, config_file: testdata/files/krb5.conf}}
