clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  overrides:
    KafkaBrokerDown: {duration: 5m}
