clusters:
  - name: prod
    kafka:
      brokers: [k1:9092]
      tls: {enabled: true, key_file: testdata/good/same_without_defaults.yml}
