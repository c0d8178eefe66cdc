clusters:
  - name: prod
    zookeeper:
    kafka: {brokers: []}
