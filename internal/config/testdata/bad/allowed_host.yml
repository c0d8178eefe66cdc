clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
web: {allowed_hosts: [evenkeel.example.org, "evenkeel:9308"]}
