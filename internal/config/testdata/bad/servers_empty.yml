clusters:
  - name: prod
    zookeeper: {servers: []}
