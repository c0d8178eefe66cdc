# A cluster to try evenkeel on, with all that looks at it:
#
#   docker compose -f deploy/compose.yml up --build
#
#   http://localhost:9308  evenkeel     http://localhost:9090  Prometheus
#   http://localhost:3000  Grafana      http://localhost:9093  Alertmanager
#
# Then break something: docker compose -f deploy/compose.yml kill kafka2
# The status page shows it at once, and KafkaBrokerDown fires after ten minutes.
#
# Not for production: nothing is encrypted, and nobody logs in. All ports are on loopback.
# The receivers in alertmanager.yml are examples: Alertmanager shows the alerts, and says in
# its log that it could not tell them to anybody.
name: evenkeel

# Confluent Platform 7.9 is Kafka 3.9, the last that runs on ZooKeeper. The image apache/kafka
# starts without ZooKeeper only.
x-kafka: &kafka
  image: confluentinc/cp-kafka:7.9.0
  restart: unless-stopped
  depends_on:
    zookeeper: {condition: service_healthy}
x-kafka-environment: &kafka-environment
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
  KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9092
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_NUM_PARTITIONS: 6
  # Leadership stays where it falls, for evenkeel to show and to put back.
  KAFKA_AUTO_LEADER_REBALANCE_ENABLE: "false"
  KAFKA_HEAP_OPTS: -Xms256m -Xmx512m
x-client: &client
  image: confluentinc/cp-kafka:7.9.0
  init: true
  entrypoint: [sh, -c]
  environment:
    BROKERS: kafka1:9092,kafka2:9092,kafka3:9092
    KAFKA_HEAP_OPTS: -Xmx128m

services:
  zookeeper:
    image: zookeeper:3.9.3
    restart: unless-stopped
    environment:
      ZOO_4LW_COMMANDS_WHITELIST: srvr,mntr # what evenkeel asks of a server
    healthcheck:
      test: [CMD, zkServer.sh, status]
      interval: 5s
      timeout: 5s
      retries: 20
    volumes:
      - zookeeper-data:/data
      - zookeeper-log:/datalog

  kafka1:
    <<: *kafka
    environment:
      <<: *kafka-environment
      KAFKA_BROKER_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka1:9092
    volumes:
      - kafka1:/var/lib/kafka/data
  kafka2:
    <<: *kafka
    environment:
      <<: *kafka-environment
      KAFKA_BROKER_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka2:9092
    volumes:
      - kafka2:/var/lib/kafka/data
  kafka3:
    <<: *kafka
    environment:
      <<: *kafka-environment
      KAFKA_BROKER_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka3:9092
    volumes:
      - kafka3:/var/lib/kafka/data

  # Creating a topic fails until all three brokers have registered.
  topics:
    <<: *client
    depends_on: [kafka1, kafka2, kafka3]
    command:
      - |
        for topic in orders payments; do
          until kafka-topics --bootstrap-server $$BROKERS --create --if-not-exists --topic $$topic \
            --partitions 6 --replication-factor 3 --config retention.ms=86400000
          do sleep 2; done
        done
  producer:
    <<: *client
    restart: unless-stopped
    depends_on:
      topics: {condition: service_completed_successfully}
    command:
      - |
        exec kafka-producer-perf-test --topic orders --throughput 20 --record-size 100 --num-records 1000000000 \
          --producer-props bootstrap.servers=$$BROKERS acks=all
  consumer:
    <<: *client
    restart: unless-stopped
    depends_on:
      topics: {condition: service_completed_successfully}
    command:
      - |
        exec kafka-console-consumer --bootstrap-server $$BROKERS --topic orders --group billing >/dev/null

  # evenkeel does not wait for the cluster: it reports that the cluster is not there yet.
  evenkeel:
    image: evenkeel:compose
    build:
      context: ..
      args:
        REVISION: ${REVISION:-unknown}
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    mem_limit: 256m
    ports: ["127.0.0.1:9308:9308"]
    volumes:
      - ./compose/evenkeel.yml:/etc/evenkeel/evenkeel.yml:ro
      - evenkeel-state:/var/lib/evenkeel

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../alerts/rules.yml:/etc/prometheus/rules/evenkeel-short.yml:ro
      - prometheus-data:/prometheus

  alertmanager:
    image: prom/alertmanager:v0.28.1
    restart: unless-stopped
    ports: ["127.0.0.1:9093:9093"]
    volumes:
      - ./alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro
      - ./evenkeel.tmpl:/etc/alertmanager/evenkeel.tmpl:ro

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    ports: ["127.0.0.1:3000:3000"]
    environment:
      # Whoever reaches it may look; nobody logs in.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_AUTH_BASIC_ENABLED: "false"
    volumes:
      - ./grafana/provisioning:/etc/grafana/provisioning:ro
      - ./helm/evenkeel/dashboards:/var/lib/grafana/dashboards/evenkeel:ro

volumes:
  zookeeper-data:
  zookeeper-log:
  kafka1:
  kafka2:
  kafka3:
  evenkeel-state:
  prometheus-data:
