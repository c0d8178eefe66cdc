clusters:
  - name: prod
    kafka: {brokers: [k1:9092]}
    poll: {interval: 5s}
