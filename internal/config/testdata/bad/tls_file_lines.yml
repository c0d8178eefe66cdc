clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {enabled: true, ca_file: "none\n.pem"}
