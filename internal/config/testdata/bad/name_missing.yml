clusters:
  - kafka: {brokers: [k1:9092]}
