clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: PLAIN, password: hunter2}
