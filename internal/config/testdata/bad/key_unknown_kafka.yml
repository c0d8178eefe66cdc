clusters:
  - name: prod
    kafka:
      brokres: [k1:9092]
