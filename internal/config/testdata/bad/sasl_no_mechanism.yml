clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {username: me, password: hunter2}
