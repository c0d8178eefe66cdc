clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: OAUTHBEARER, oauth: {token_url: "https://login.example.org/token", client_secret: hunter2}}
