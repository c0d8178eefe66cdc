clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    poll: {timeout: -5s}
