clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
    probe:
      enabled: true
      topic: orders
