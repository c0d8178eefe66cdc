clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: OAUTHBEARER, oauth: {token_url: login.example.org}}
