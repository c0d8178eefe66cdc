clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
  - name: test
    zookeeper: {servers: [zk1:2181]}
  - name: prod
    zookeeper: {servers: [zk1:2181]}
