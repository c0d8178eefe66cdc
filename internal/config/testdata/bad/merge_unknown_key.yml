clusters:
  - name: prod
    kafka: {brokers: [k1:9092], tls: &tls {enabled: true, mode: strict}}
  - name: test
    poll:
      <<: *tls
