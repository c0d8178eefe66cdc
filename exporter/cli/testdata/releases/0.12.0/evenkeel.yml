clusters:
  - name: prod
    labels: {env: prod}
    kafka:
      brokers: ["127.0.0.1:9092"]
      listener: ""
      command_config:
      min_insync_replicas: 2
      log_dir_capacity: 500GB
      hide_zookeeper_note: false
      tls: {enabled: false, ca_file: , cert_file: , key_file: , server_name: , skip_name_check: false, insecure_skip_verify: false,
            ca: , cert: , key: , ca_password: , ca_password_file: , cert_password: , cert_password_file: , key_password: , key_password_file: }
      sasl:
        mechanism: PLAIN
        username: evenkeel
        password: secret
        password_file:
        networks: [127.0.0.0/8]
        kerberos: {service_name: kafka, realm: , config_file: /etc/krb5.conf, keytab_file: , disable_fast: false}
        oauth: {token_file: , token_url: , client_id: , client_secret: , client_secret_file: , scopes: [], ca_file: , ca_password: , allow_http: false, extensions: {}}
        aws: {region: , role_arn: , profile: }
    zookeeper:
      servers: ["127.0.0.1:2181"]
      chroot: /
      discover: true
      tls: {enabled: false, ca_file: , cert_file: , key_file: , server_name: , skip_name_check: false, insecure_skip_verify: false,
            ca: , cert: , key: , ca_password: , ca_password_file: , cert_password: , cert_password_file: , key_password: , key_password_file: }
      auth: {username: , password_file: }
      sasl:
        mechanism: DIGEST-MD5
        username: evenkeel
        password: secret
        password_file:
        kerberos: {service_name: zookeeper, realm: , config_file: /etc/krb5.conf, keytab_file: , disable_fast: false}
      admin_server_port: 8080
    poll: &poll {interval: 15s, timeout: 10s}
    metrics:
      per_partition: true
      minimal: false
    topics:
      include: ".*"
      exclude: ""
      per_partition: auto
      configs: [retention.ms, cleanup.policy]
      objectives:
        - {match: '\.(DLT|dlq)$', expect: nothing, for: 0s}
        - {match: "^orders", max_silence: 30m, for: 2m, severity: critical}
    groups:
      include: ".*"
      exclude: ""
      per_partition: true
      connected_only: false
      assigned_only: false
      member_info: true
      watch: []
      objectives: [{match: "^payments-", max_lag: 30s, for: 1m, severity: critical, strict: true}]
      quiet: '^(console-consumer-\d+|anonymous\..*)$'
    rebalance:
      mode: auto
      settle: 10m
      batch_size: 500
      batch_pause: 5s
      windows: [{cron: "0 1 * * *", duration: 4h, time_zone: Europe/Berlin}]
      topics: {include: ".*", exclude: ""}
      exclude_brokers: [7]
      lock_path: /evenkeel
    probe: {enabled: true, topic: evenkeel-probe, create_topic: true}
    risks:
      accept:
        - {kind: broker_loss, topics: ^scratch-}
        - {kind: rack_loss}
        - {kind: internal_topic}
        - {kind: unclean_election, topics: ^test$}
        - {kind: leftover_throttle, topics: ^test$}
        - {kind: stalled_reassignment, topics: ^test$}
        - {kind: hanging_transaction, topics: ^test$}
    owners:
      - {name: payments, groups: '^payments-', topics: '^payments\.'}
      - {name: search, groups: ['^indexer-', '^crawler-'], topics: ['^pages$', '^links$']}
      - {name: Data Platform, topics: ^orders}
  - name: test
    labels: {owner: platform}
    owners: [{name: billing, groups: ^billing$}]
    kafka:
      brokers: 127.0.0.1:19092, 127.0.0.1:19093
      log_dir_capacity: 500Gi
      skip_log_dirs: true
      hide_zookeeper_note: true
      tls:
        enabled: yes
        server_name: localhost
        skip_name_check: true
        ca: |
          -----BEGIN CERTIFICATE-----
          MIIBfjCCASWgAwIBAgIURQrhlW9BNBhfOv9eOgag1zAzLX0wCgYIKoZIzj0EAwIw
          FDESMBAGA1UEAwwJbG9jYWxob3N0MCAXDTI2MTIyNjIxMDAyMloYDzIxMjYxMjAy
          MjEwMDIyWjAUMRIwEAYDVQQDDAlsb2NhbGhvc3QwWTATBgcqhkjOPQIBBggqhkjO
          PQMBBwNCAARlkLycBVwuYDztWyBkLNVyexhGvo0jnit4MasOaXqgZz0P+ZQq3lQu
          zFvkB2WKu/WN7j4CEuR/yRGoxXPrVW3eo1MwUTAdBgNVHQ4EFgQUAq9qeRxlyzrC
          9QmeFv0i7SdiKMMwHwYDVR0jBBgwFoAUAq9qeRxlyzrC9QmeFv0i7SdiKMMwDwYD
          VR0TAQH/BAUwAwEB/zAKBggqhkjOPQQDAgNHADBEAiB8A8NLXFfR4LDQBiThE0nG
          wpxYuCIdC/VGDMnsgIRXLgIgfiMf4m9ccqENrZ1+FddwPHrpQ+D8/PfpGiZ0QQ8Z
          KpE=
          -----END CERTIFICATE-----
      sasl:
        mechanism: OAUTHBEARER
        oauth:
          token_url: http://127.0.0.1:8081/token
          allow_http: true
          client_id: evenkeel
          client_secret: "a$${b}"
          scopes: [kafka]
          extensions: {logicalCluster: lkc-1}
    poll: {<<: *poll, interval: 30}
    groups: {connected_only: true, assigned_only: true, watch: [billing], quiet: ['^old-', '^scratch-']}
    metrics: {per_partition: off, minimal: true}
    topics: {configs: "retention.ms, segment.bytes"}
    rebalance: {mode: dry_run, lock_path: ""}
    alerts:
      overrides:
        KafkaBrokerDown: {severity: warning, for: 1h, labels: {team: testing}}
        KafkaDiskFilling: {threshold: 5}
        KafkaLeadershipImbalanced: {enabled: true}
        KafkaUnderReplicated: {enabled: false}
  - name: helm
    disposable: true
    metrics: {per_partition: kafka_exporter}
    zookeeper: {servers: "127.0.0.1:22181/kafka", discover: no}
    kafka: {brokers: ["127.0.0.1:29092"]}
    rebalance: {mode: false}
alerts:
  evaluate: true
  labels: {team: streaming}
  annotations: {runbook_url: "https://wiki.example.org/kafka/{{ $labels.alertname }}"}
  overrides:
    KafkaLeadershipImbalanced: {enabled: false}
    KafkaBrokerDown: {severity: critical, for: 5m}
    ZooKeeperSlow: {threshold: 100, labels: {team: storage}}
    KafkaDiskFilling: {threshold: 10}
    KafkaQuorumAtRisk: {severity: critical}
    KafkaCertificateExpiring: {for: 1h}
    EvenkeelDegraded: {labels: {team: monitoring}}
    KafkaBrokerLossRisk: {enabled: true}
    KafkaRackLossRisk: {severity: info, for: 1d}
    KafkaUncleanElectionRisk: {enabled: true}
    KafkaLeftoverThrottleRisk: {enabled: true}
    KafkaStalledReassignmentRisk: {enabled: true}
    KafkaHangingTransactionRisk: {enabled: true}
    KafkaBrokerNotReady: {for: 10m}
    KafkaMetadataOutdated: {severity: warning}
    KafkaTopicSilent: {for: 5m}
    KafkaTopicUnexpectedMessages: {labels: {team: orders}}
    KafkaBrokerSlow: {threshold: 0.5, for: 10m, labels: {owner: platform}}
    KafkaMetadataLost: {for: 5m}
    KafkaControllerFlapping: {severity: critical, threshold: 8}
    KafkaNewFailure: {labels: {team: streaming}}
    KafkaClusterReplaced: {for: 10m}
    KafkaMigrationStalled: {severity: critical, for: 2h}
    KafkaInternalTopicRisk: {enabled: true}
    KafkaConsumerGroupLagging: {annotations: {team_url: "https://wiki.example.org/teams/{{ $labels.owner | urlquery }}"}}
  rule_files: []
  extra_rule_files: []
  alertmanagers:
    - url: "http://127.0.0.1:9093"
      basic_auth: {username: evenkeel, password: secret, password_file: }
      tls: {enabled: false, ca_file: , cert_file: , key_file: , server_name: , insecure_skip_verify: false}
    - http://127.0.0.1:9094
state_file: /var/lib/evenkeel/state.json
web:
  external_url: "http://127.0.0.1:9308"
  allowed_hosts: []
