clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {ca_file: testdata/good/same_without_defaults.yml}
