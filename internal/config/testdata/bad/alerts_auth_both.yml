clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  evaluate: true
  alertmanagers: [{url: "http://am:9093", basic_auth: {username: me, password: hunter2, password_file: x}}]
