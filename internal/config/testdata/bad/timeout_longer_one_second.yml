clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    poll: {timeout: 1001ms, interval: 1s}
