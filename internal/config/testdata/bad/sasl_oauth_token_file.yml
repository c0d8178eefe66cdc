clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: OAUTHBEARER, oauth: {client_id: me, token_file: testdata/files/keytab}}
