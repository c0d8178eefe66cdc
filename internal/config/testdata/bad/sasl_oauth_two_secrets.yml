clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: OAUTHBEARER, oauth: {token_url: "https://login.example.org/token", client_id: me, client_secret: hunter2, client_secret_file: testdata/good/same_without_defaults.yml}}
