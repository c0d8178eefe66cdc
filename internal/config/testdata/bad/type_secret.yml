clusters:
  - name: prod
    kafka:
      sasl: {password: [hunter2]}
