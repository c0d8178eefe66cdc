clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: GSSAPI, username: evenkeel@EXAMPLE.ORG, password: hunter2, kerberos: {realm: A}}
