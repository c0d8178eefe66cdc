clusters:
  - name: prod
    zookeeper: {servers: [zk1:2181]}
alerts:
  evaluate: true
  alertmanagers: [{url: "http://am:9093", basic_auth: {username: me, password_file: testdata/none}}]
