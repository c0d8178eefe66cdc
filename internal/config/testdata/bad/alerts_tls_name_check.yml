clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  evaluate: true
  alertmanagers: [{url: "https://am:9093", tls: {enabled: true, skip_name_check: true}}]
