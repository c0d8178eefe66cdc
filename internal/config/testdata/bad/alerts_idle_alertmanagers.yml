clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  alertmanagers: [{url: "http://am:9093"}]
