clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
web: {external_url: "https://evenkeel.example.org/?a=b"}
