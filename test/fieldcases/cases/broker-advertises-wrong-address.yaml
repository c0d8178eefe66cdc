source: [danielqsj/kafka_exporter 391, edenhill/kcat 69]
about: The bootstrap address answers, but the broker advertises an address that does not work from here.
brokers:
  1: {advertised: "127.0.0.1:1"}
topics:
  orders:
    partitions: [{replicas: [1], end: 100}]
expect:
  kafka_cluster_reachable: 0
  kafka_broker_up: 0
  kafka_broker_status{status="refused"}: 1
