clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  evaluate: true
  rule_files: [testdata/none.yml]
