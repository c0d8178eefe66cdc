clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: PLAIN, username: me, password: hunter2, networks: [10.0.0.0/8, 10.0.0.1]}
