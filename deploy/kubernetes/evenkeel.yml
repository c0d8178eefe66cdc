# What evenkeel watches; docs/configuration.md tells every key.
clusters:
  - name: default
    kafka:
      brokers: [kafka:9092]
    # With a login; secret.example.yaml holds the password:
    #   sasl: {mechanism: SCRAM-SHA-512, username: evenkeel, password_file: /etc/evenkeel/secrets/kafka/password}
    # zookeeper:
    #   servers: [zookeeper:2181]
state_file: /var/lib/evenkeel/state.json
