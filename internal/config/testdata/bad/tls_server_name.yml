clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {enabled: true, server_name: "k1:9092"}
