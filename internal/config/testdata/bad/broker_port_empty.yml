clusters:
  - name: prod
    kafka: {brokers: ["k1:"]}
