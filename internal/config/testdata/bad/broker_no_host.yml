clusters:
  - name: prod
    kafka: {brokers: [":9092"]}
