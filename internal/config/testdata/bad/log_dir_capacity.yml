clusters:
  - name: prod
    kafka:
      brokers: ["k1:9092"]
      log_dir_capacity: 2 discs
