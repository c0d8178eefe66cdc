clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  evaluate: true
  alertmanagers: [{url: "http://am:9093", tls: {server_name: am}}]
