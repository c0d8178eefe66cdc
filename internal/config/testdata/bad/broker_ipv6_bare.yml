clusters:
  - name: prod
    kafka: {brokers: ["2001:db8::1:9092"]}
