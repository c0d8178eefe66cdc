clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      sasl: {mechanism: AWS_MSK_IAM}
