clusters:
  - &a
    name: prod
    zookeeper: {servers: [zk1:2181]}
  - <<: *a
    name: test
