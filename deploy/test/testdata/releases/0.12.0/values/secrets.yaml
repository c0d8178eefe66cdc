# Logins with passwords in Secrets.
image: {repository: registry.example.org/evenkeel}
config:
  clusters:
    - name: file
      kafka:
        brokers: [k1.example.org:9093]
        sasl: {mechanism: SCRAM-SHA-512, username: evenkeel, password_file: /etc/evenkeel/secrets/kafka/password}
      zookeeper:
        servers: [zk1.example.org:2281]
        auth: {username: evenkeel, password_file: /etc/evenkeel/secrets/zookeeper/password}
    - name: variable
      kafka:
        brokers: [k2.example.org:9093]
        sasl: {mechanism: PLAIN, username: evenkeel, password: "${KAFKA_PASSWORD}"}
secrets:
  - name: kafka
  - name: zookeeper
extraEnv:
  - name: KAFKA_PASSWORD
    valueFrom: {secretKeyRef: {name: kafka, key: password}}
