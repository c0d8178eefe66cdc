clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    poll: {interval: 300y}
