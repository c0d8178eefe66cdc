clusters:
  - name: prod
    kafka: {brokers: ["k1:9092", "k2:9092"]}
    zookeeper:
      servers:
        - zk1:2181
        - zk2:2181
        - zk3:2181
