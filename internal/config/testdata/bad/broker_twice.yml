clusters:
  - name: prod
    kafka:
      brokers:
        - k1:9092
        - k1:9092
    zookeeper: {servers: [zk1:2181]}
