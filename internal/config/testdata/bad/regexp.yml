clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
    topics:
      include: "a(b"
