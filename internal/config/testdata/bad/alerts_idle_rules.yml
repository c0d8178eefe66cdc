clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts: {rule_files: [a.yml]}
