clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: OAUTHBEARER, oauth: {token_url: "http://localhost:1/token", client_id: me, client_secret: hunter2, ca_file: testdata/good/same_without_defaults.yml}}
