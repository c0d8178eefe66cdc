clusters:
  - name: prod
    kafka: k1:9092
