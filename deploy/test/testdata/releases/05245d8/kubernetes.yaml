apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
---
apiVersion: v1
data:
  evenkeel.yml: |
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
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel-52bmgg8df2
  namespace: monitoring
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
spec:
  ports:
  - name: http
    port: 9308
    protocol: TCP
    targetPort: http
  selector:
    app.kubernetes.io/name: evenkeel
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
spec:
  replicas: 1
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: evenkeel
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: evenkeel
    spec:
      automountServiceAccountToken: false
      containers:
      - env:
        - name: EVENKEEL_CONFIG
          value: /etc/evenkeel/config/evenkeel.yml
        image: registry.example.org/evenkeel:0.1.0
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /-/healthy
            port: http
          periodSeconds: 10
          timeoutSeconds: 5
        name: evenkeel
        ports:
        - containerPort: 9308
          name: http
          protocol: TCP
        readinessProbe:
          httpGet:
            path: /-/healthy
            port: http
          periodSeconds: 5
          timeoutSeconds: 3
        resources:
          limits:
            memory: 384Mi
          requests:
            cpu: 50m
            memory: 96Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /etc/evenkeel/config
          name: config
          readOnly: true
        - mountPath: /etc/evenkeel/secrets/kafka
          name: kafka
          readOnly: true
        - mountPath: /var/lib/evenkeel
          name: state
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: evenkeel
      volumes:
      - configMap:
          name: evenkeel-52bmgg8df2
        name: config
      - name: kafka
        secret:
          optional: true
          secretName: evenkeel-kafka
      - emptyDir:
          sizeLimit: 1Gi
        name: state
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
spec:
  ingress:
  - from:
    - namespaceSelector: {}
    ports:
    - port: http
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/name: evenkeel
  policyTypes:
  - Ingress
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
spec:
  groups:
  - name: evenkeel-absent
    rules:
    - alert: EvenkeelAbsent
      annotations:
        description: Prometheus has no current metrics of evenkeel, or not those of
          all its shards. Alerts on {{ if $labels.kafka_cluster }}{{ $labels.kafka_cluster
          }}{{ else }}Kafka clusters{{ end }} cannot fire.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
        summary: '{{ if $labels.kafka_cluster }}{{ $labels.kafka_cluster }} is{{ else
          }}Kafka clusters are{{ end }} not monitored'
      expr: absent(evenkeel_build_info) or time() - max by (kafka_cluster) (evenkeel_poll_timestamp_seconds)
        > 120 or count by (kafka_cluster) (count by (kafka_cluster, shard) (evenkeel_shard_info))
        < max by (kafka_cluster) (evenkeel_shards)
      for: 2m
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: critical
  - name: evenkeel-evenkeel
    rules:
    - alert: KafkaStatusUnknown
      annotations:
        description: evenkeel cannot read the brokers or partitions of {{ $labels.kafka_cluster
          }}. Other alerts on this cluster may not fire. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaStatusUnknown.md
        summary: The status of {{ $labels.kafka_cluster }} is unknown
      expr: max by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"})
        <= time() - 300 unless on (kafka_cluster) min by (kafka_cluster, instance)
        (evenkeel_collector_success{collector=~"isr|brokers"}) == 1
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: critical
    - alert: EvenkeelElectionFailed
      annotations:
        description: evenkeel could not restore all preferred leaders of {{ $labels.kafka_cluster
          }}. GET /api/v1/elections lists the partitions and the reason. Since {{
          $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelElectionFailed.md
        summary: An election of preferred leaders failed in {{ $labels.kafka_cluster
          }}
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"})
        <= time() - 0
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: warning
    - alert: EvenkeelCollectorFailing
      annotations:
        description: The metrics of collector {{ $labels.collector }} are missing
          for {{ $labels.kafka_cluster }}. Alerts that need them cannot fire. Since
          {{ $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelCollectorFailing.md
        summary: Collector {{ $labels.collector }} of {{ $labels.kafka_cluster }}
          fails
      expr: max by (kafka_cluster, collector) (kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"})
        <= time() - 600 unless on (kafka_cluster, collector) evenkeel_collector_success
        == 1
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: warning
  - name: evenkeel-groups
    rules:
    - alert: KafkaConsumerGroupLostMessages
      annotations:
        description: Retention deleted messages before group {{ $labels.consumergroup
          }} of {{ $labels.kafka_cluster }} consumed them. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLostMessages.md
        summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
          }} lost messages
      expr: min by (kafka_cluster, consumergroup) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"})
        <= time() - 0
      keep_firing_for: 5m
      labels:
        component: consumers
        severity: warning
    - alert: KafkaConsumerGroupWillLoseMessages
      annotations:
        description: Retention will soon delete messages that group {{ $labels.consumergroup
          }} of {{ $labels.kafka_cluster }} has not consumed. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWillLoseMessages.md
        summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
          }} will lose messages
      expr: min by (kafka_cluster, consumergroup) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"})
        <= time() - 120
      keep_firing_for: 5m
      labels:
        component: consumers
        severity: warning
    - alert: KafkaConsumerGroupLagging
      annotations:
        description: The oldest unread message of group {{ $labels.consumergroup }}
          of {{ $labels.kafka_cluster }} has waited longer than its lag objective,
          and longer than usual at this hour. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLagging.md
        summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
          }} is late
      expr: min by (kafka_cluster, consumergroup, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"})
        <= time() - 300
      keep_firing_for: 5m
      labels:
        component: consumers
        severity: '{{ $labels.severity }}'
    - alert: KafkaGroupMembersMissing
      annotations:
        description: Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
          }} had more members before. They may be Kafka Connect workers. Since {{
          $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaGroupMembersMissing.md
        summary: Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }}
          has lost members
      expr: min by (kafka_cluster, consumergroup) (kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"})
        <= time() - 300
      keep_firing_for: 5m
      labels:
        component: consumers
        severity: warning
  - name: evenkeel-kafka
    rules:
    - alert: KafkaClusterUnreachable
      annotations:
        description: evenkeel cannot reach any broker of {{ $labels.kafka_cluster
          }}. Since {{ $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaClusterUnreachable.md
        summary: No broker of {{ $labels.kafka_cluster }} responds
      expr: max by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"})
        <= time() - 120 unless on (kafka_cluster) kafka_cluster_reachable == 1
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaOfflinePartitions
      annotations:
        description: '{{ range query `max by (kafka_cluster) (kafka_offline_partitions)`
          }}{{ if eq .Labels.kafka_cluster $labels.kafka_cluster }}{{ .Value }}{{
          end }}{{ end }} partitions of {{ $labels.kafka_cluster }} have no leader.
          Clients can neither write to them nor read them. Since {{ $value | humanizeTimestamp
          }}.'
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaOfflinePartitions.md
        summary: Partitions of {{ $labels.kafka_cluster }} are offline
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"})
        <= time() - 60
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaUnderMinISR
      annotations:
        description: '{{ range query `max by (kafka_cluster) (kafka_under_min_isr_partitions)`
          }}{{ if eq .Labels.kafka_cluster $labels.kafka_cluster }}{{ .Value }}{{
          end }}{{ end }} partitions of {{ $labels.kafka_cluster }} have fewer in-sync
          replicas than min.insync.replicas. From Kafka 3.7 on, consumers get no new
          messages from them. Since {{ $value | humanizeTimestamp }}.'
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderMinISR.md
        summary: Partitions of {{ $labels.kafka_cluster }} reject writes with acks=all
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"})
        <= time() - 120
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaNoController
      annotations:
        description: Nobody elects leaders in {{ $labels.kafka_cluster }}. If a broker
          fails now, its partitions go offline. Topics cannot be created or changed.
          Since {{ $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaNoController.md
        summary: '{{ $labels.kafka_cluster }} has no active controller'
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaNoController"})
        <= time() - 60
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaUncleanElection
      annotations:
        description: '{{ $labels.kafka_cluster }} elected a leader from outside the
          ISR, or the end offset of a partition decreased. evenkeel''s log names the
          partitions. Since {{ $value | humanizeTimestamp }}.'
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElection.md
        summary: Messages were lost in {{ $labels.kafka_cluster }}
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"})
        <= time() - 0
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaManyBrokersDown
      annotations:
        description: '{{ range query `count by (kafka_cluster) (max by (kafka_cluster,
          broker) (kafka_broker_registered) == 0 and on (kafka_cluster, broker) max
          by (kafka_cluster, broker) (4 * kafka_broker_replicas) >= on (kafka_cluster)
          group_left avg by (kafka_cluster) (kafka_broker_replicas > 0))` }}{{ if
          eq .Labels.kafka_cluster $labels.kafka_cluster }}{{ .Value }}{{ end }}{{
          end }} brokers of {{ $labels.kafka_cluster }}, more than a tenth of them,
          have replicas but are not registered. Since {{ $value | humanizeTimestamp
          }}.'
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaManyBrokersDown.md
        summary: Several brokers of {{ $labels.kafka_cluster }} are down
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"})
        <= time() - 120
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaBrokerDown
      annotations:
        description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has
          replicas but is not registered. Since {{ $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerDown.md
        summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is down
      expr: min by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown"})
        <= time() - 600
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaBrokerUnreachable
      annotations:
        description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is
          registered, but evenkeel cannot reach it. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerUnreachable.md
        summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} does not
          respond
      expr: max by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"})
        <= time() - 300 unless on (kafka_cluster, broker) kafka_broker_up == 1
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaBrokerAcceptsNothing
      annotations:
        description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} responds,
          but acknowledges no messages. Its disk may hang. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerAcceptsNothing.md
        summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} accepts
          no messages
      expr: min by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"})
        <= time() - 60
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaLogDirOffline
      annotations:
        description: Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} are on a failed log directory. Since {{ $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLogDirOffline.md
        summary: A log directory of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} has failed
      expr: min by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaLogDirOffline"})
        <= time() - 60
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaDiskFilling
      annotations:
        description: A log directory of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} will be full within 36 hours if topics keep growing as they do. The broker
          then stops, or takes the directory offline. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaDiskFilling.md
        summary: A disk of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} will soon be full
      expr: min by (kafka_cluster, broker, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"})
        <= time() - 900
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: '{{ $labels.severity }}'
    - alert: KafkaUnderReplicated
      annotations:
        description: Replicas of {{ range query `max by (kafka_cluster) (kafka_under_replicated_partitions{reason="lagging"})`
          }}{{ if eq .Labels.kafka_cluster $labels.kafka_cluster }}{{ .Value }}{{
          end }}{{ end }} partitions of {{ $labels.kafka_cluster }} are out of sync,
          although their brokers are running. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderReplicated.md
        summary: Partitions of {{ $labels.kafka_cluster }} have lagging replicas
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"})
        <= time() - 900
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaWritesSlow
      annotations:
        description: A broker of {{ $labels.kafka_cluster }} needs {{ range query
          `max by (kafka_cluster) (kafka_probe_recent_acknowledgment_seconds)` }}{{
          if eq .Labels.kafka_cluster $labels.kafka_cluster }}{{ .Value }}{{ end }}{{
          end }} seconds to acknowledge a message with acks=all. Since {{ $value |
          humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaWritesSlow.md
        summary: Writes to {{ $labels.kafka_cluster }} are slow
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"})
        <= time() - 300
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaISRFlapping
      annotations:
        description: Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} left the ISR again and again within 30 minutes. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaISRFlapping.md
        summary: Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} leave the ISR repeatedly
      expr: min by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"})
        <= time() - 0
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaBrokerFlapping
      annotations:
        description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} registered
          again and again within an hour. Since {{ $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerFlapping.md
        summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} restarts
          repeatedly
      expr: min by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"})
        <= time() - 0
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaLeadershipImbalanced
      annotations:
        description: '{{ range query `max by (kafka_cluster) (kafka_not_preferred_partitions{electable="true"})`
          }}{{ if eq .Labels.kafka_cluster $labels.kafka_cluster }}{{ .Value }}{{
          end }}{{ end }} partitions of {{ $labels.kafka_cluster }} are not led by
          their preferred leader, although it is in sync. Since {{ $value | humanizeTimestamp
          }}.'
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLeadershipImbalanced.md
        summary: The leadership of {{ $labels.kafka_cluster }} is imbalanced
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaLeadershipImbalanced"})
        <= time() - 1800
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
  - name: evenkeel-zookeeper
    rules:
    - alert: ZooKeeperQuorumLost
      annotations:
        description: Kafka cannot elect leaders or change topics, and loses brokers
          whose sessions expire. Since {{ $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumLost.md
        summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has no quorum
      expr: max by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"})
        <= time() - 60 unless on (kafka_cluster) zk_ensemble_has_quorum == 1
      keep_firing_for: 5m
      labels:
        component: zookeeper
        severity: critical
    - alert: ZooKeeperMultipleLeaders
      annotations:
        description: The servers configured for {{ $labels.kafka_cluster }} belong
          to different ensembles with different data. Since {{ $value | humanizeTimestamp
          }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperMultipleLeaders.md
        summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has several
          leaders
      expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"})
        <= time() - 60
      keep_firing_for: 5m
      labels:
        component: zookeeper
        severity: critical
    - alert: ZooKeeperQuorumAtRisk
      annotations:
        description: If another ZooKeeper server of {{ $labels.kafka_cluster }} fails,
          there is no quorum. Since {{ $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumAtRisk.md
        summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} cannot lose
          another server
      expr: max by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"})
        <= time() - 300 unless on (kafka_cluster) zk_ensemble_serving_voters > floor(zk_ensemble_voters
        / 2) + 1
      keep_firing_for: 5m
      labels:
        component: zookeeper
        severity: warning
    - alert: ZooKeeperSlow
      annotations:
        description: Requests are always queued in ZooKeeper server {{ $labels.zk_server
          }} of {{ $labels.kafka_cluster }}. Since {{ $value | humanizeTimestamp }}.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperSlow.md
        summary: ZooKeeper server {{ $labels.zk_server }} of {{ $labels.kafka_cluster
          }} is slow
      expr: min by (kafka_cluster, zk_server) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"})
        <= time() - 300
      keep_firing_for: 5m
      labels:
        component: zookeeper
        severity: warning
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel-rules-absent
  namespace: monitoring
spec:
  groups: []
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel-rules-evenkeel
  namespace: monitoring
spec:
  groups: []
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel-rules-groups
  namespace: monitoring
spec:
  groups: []
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel-rules-kafka
  namespace: monitoring
spec:
  groups: []
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel-rules-zookeeper
  namespace: monitoring
spec:
  groups: []
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
spec:
  endpoints:
  - interval: 15s
    path: /metrics
    port: http
    scrapeTimeout: 10s
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: evenkeel
