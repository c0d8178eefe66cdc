clusters:
  - name: prod
    kafka: {brokers: ["SSL://k1:9092"]}
