clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      min_insync_replicas: auto
