clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  evaluate: true
  alertmanagers: [{url: "http://me:hunter2@am:9093"}]
