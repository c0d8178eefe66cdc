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
        image: registry.example.org/evenkeel:0.2.0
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
          }}Kafka clusters are{{ end }} not monitored{{ with $labels.cluster }} ({{
          . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, last_over_time(evenkeel_cluster_known[1d]))`
          }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}'
      expr: absent(evenkeel_build_info) or time() - max by (kafka_cluster, cluster)
        (evenkeel_poll_timestamp_seconds or last_over_time(evenkeel_poll_timestamp_seconds[1d])
        unless on (job, instance, cluster) evenkeel_build_info) > 120 and on () evenkeel_build_info
        unless on (kafka_cluster, cluster) time() - evenkeel_poll_timestamp_seconds
        <= 120 or group by (kafka_cluster, cluster) (evenkeel_poll_failures_total)
        unless on (kafka_cluster, cluster) evenkeel_poll_timestamp_seconds or min
        by (kafka_cluster, cluster) (increase(evenkeel_poll_failures_total[10m]))
        > 4 or group by (kafka_cluster, cluster, kafka_cluster_id) (last_over_time(evenkeel_cluster_known{kafka_cluster="default"}[1d])
        == 1 unless on (job, instance, cluster) evenkeel_cluster_known unless on (address)
        evenkeel_cluster_known == 0) unless on (kafka_cluster_id) evenkeel_cluster_known
        and on (kafka_cluster, cluster) evenkeel_cluster_known or count by (kafka_cluster,
        cluster) (count by (kafka_cluster, cluster, shard) (evenkeel_shard_info))
        < max by (kafka_cluster, cluster) (evenkeel_shards)
      for: 2m
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: critical
  - name: evenkeel-evenkeel
    rules:
    - alert: KafkaStatusUnknown
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStatusUnknown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStatusUnknown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: evenkeel cannot read the brokers or partitions of {{ $labels.kafka_cluster
          }}. Other alerts on this cluster may not fire. Since {{ $value | humanizeTimestamp
          }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStatusUnknown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStatusUnknown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStatusUnknown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStatusUnknown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStatusUnknown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaStatusUnknown.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaStatusUnknown.md{{
          end }}'
        summary: The status of {{ $labels.kafka_cluster }} is unknown{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)`
          }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"}))
        - 300 unless on (kafka_cluster, cluster) (min by (kafka_cluster, cluster,
        instance) (evenkeel_collector_success{collector=~"isr|brokers"}) == 1 unless
        on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster,
        kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: critical
    - alert: EvenkeelElectionFailed
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelElectionFailed",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelElectionFailed",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: evenkeel could not restore all preferred leaders of {{ $labels.kafka_cluster
          }}. GET /api/v1/elections lists the partitions and the reason. Since {{
          $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelElectionFailed",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelElectionFailed",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelElectionFailed",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelElectionFailed",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelElectionFailed",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelElectionFailed.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelElectionFailed.md{{
          end }}'
        summary: An election of preferred leaders failed in {{ $labels.kafka_cluster
          }}{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"}))
        - 0
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: warning
    - alert: EvenkeelCollectorFailing
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelCollectorFailing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,collector=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.collector
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelCollectorFailing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,collector=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.collector
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: The metrics of collector {{ $labels.collector }} are missing
          for {{ $labels.kafka_cluster }}. Alerts that need them cannot fire. Since
          {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelCollectorFailing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,collector=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.collector
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelCollectorFailing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,collector=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.collector
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelCollectorFailing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,collector=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.collector
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelCollectorFailing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,collector=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.collector
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelCollectorFailing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,collector=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.collector
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelCollectorFailing.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelCollectorFailing.md{{
          end }}'
        summary: Collector {{ $labels.collector }} of {{ $labels.kafka_cluster }}
          fails{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by
          (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: max by (kafka_cluster, cluster, collector, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"})
        <= max by (kafka_cluster, cluster, collector, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"}))
        - 600 unless on (kafka_cluster, cluster, collector) (evenkeel_collector_success
        == 1 unless on (kafka_cluster, cluster) evenkeel_shards unless on (kafka_cluster,
        cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster,
        kafka_cluster_id) (evenkeel_cluster_known)) > 1)
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: warning
    - alert: EvenkeelDegraded
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelDegraded",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelDegraded",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: evenkeel cannot keep its state, reload its configuration, evaluate
          or send alerts, or has hit a bug. The status page of {{ $labels.kafka_cluster
          }} says which. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelDegraded",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelDegraded",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelDegraded",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelDegraded",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelDegraded",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelDegraded.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelDegraded.md{{
          end }}'
        summary: A part of the evenkeel that watches {{ $labels.kafka_cluster }} does
          not work{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk
          by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelDegraded"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelDegraded"}))
        - 600
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: warning
  - name: evenkeel-groups
    rules:
    - alert: KafkaConsumerGroupLostMessages
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLostMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLostMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: Retention deleted messages before group {{ $labels.consumergroup
          }} of {{ $labels.kafka_cluster }} consumed them. Since {{ $value | humanizeTimestamp
          }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLostMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLostMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLostMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLostMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLostMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLostMessages.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLostMessages.md{{
          end }}'
        summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
          }} lost messages{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query
          `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"})
        <= max by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"}))
        - 0
      keep_firing_for: 5m
      labels:
        component: consumers
        severity: warning
    - alert: KafkaConsumerGroupWillLoseMessages
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: Retention will soon delete messages that group {{ $labels.consumergroup
          }} of {{ $labels.kafka_cluster }} has not consumed. Since {{ $value | humanizeTimestamp
          }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWillLoseMessages.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWillLoseMessages.md{{
          end }}'
        summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
          }} will lose messages{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range
          query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq
          .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"})
        <= max by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"}))
        - 120
      keep_firing_for: 5m
      labels:
        component: consumers
        severity: warning
    - alert: KafkaConsumerGroupLagging
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: The oldest unread message of group {{ $labels.consumergroup }}
          of {{ $labels.kafka_cluster }} has waited longer than its lag objective,
          and that is not its usual rhythm. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLagging.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLagging.md{{
          end }}'
        summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
          }} is late{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk
          by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, consumergroup, kafka_cluster_id, severity)
        (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"})
        <= max by (kafka_cluster, cluster, consumergroup, kafka_cluster_id, severity)
        (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"}))
        - 300
      keep_firing_for: 5m
      labels:
        component: consumers
        severity: '{{ $labels.severity }}'
    - alert: KafkaGroupMembersMissing
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaGroupMembersMissing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaGroupMembersMissing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
          }} had more members before. They may be Kafka Connect workers. Since {{
          $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaGroupMembersMissing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaGroupMembersMissing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaGroupMembersMissing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaGroupMembersMissing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaGroupMembersMissing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,consumergroup=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.consumergroup
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaGroupMembersMissing.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaGroupMembersMissing.md{{
          end }}'
        summary: Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }}
          has lost members{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query
          `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"})
        <= max by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"}))
        - 300
      keep_firing_for: 5m
      labels:
        component: consumers
        severity: warning
  - name: evenkeel-kafka
    rules:
    - alert: KafkaClusterUnreachable
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaClusterUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaClusterUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: 'evenkeel cannot reach any broker of {{ $labels.kafka_cluster
          }}, or cannot open a new connection to any.{{ range query `group by (kafka_cluster,
          cluster, status) (kafka_broker_status{status!="alive"} == 1)` }}{{ if and
          (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster)
          (eq .Labels.broker $labels.broker) }} Status: {{ .Labels.status }}.{{ end
          }}{{ end }} Since {{ $value | humanizeTimestamp }}.'
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaClusterUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaClusterUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaClusterUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaClusterUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaClusterUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaClusterUnreachable.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaClusterUnreachable.md{{
          end }}'
        summary: No broker of {{ $labels.kafka_cluster }} can be reached{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)`
          }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"}))
        - 120 unless on (kafka_cluster, cluster) (kafka_cluster_reachable == 1 unless
        on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster,
        kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaOfflinePartitions
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaOfflinePartitions",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaOfflinePartitions",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: '{{ $count := "Some" }}{{ range query `max by (kafka_cluster,
          cluster) (kafka_offline_partitions)` }}{{ if and .Value (eq .Labels.kafka_cluster
          $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count
          = .Value }}{{ end }}{{ end }}{{ $count }} partitions of {{ $labels.kafka_cluster
          }} have no leader. Clients can neither write to them nor read them. Since
          {{ $value | humanizeTimestamp }}.'
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaOfflinePartitions",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaOfflinePartitions",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaOfflinePartitions",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaOfflinePartitions",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaOfflinePartitions",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaOfflinePartitions.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaOfflinePartitions.md{{
          end }}'
        summary: Partitions of {{ $labels.kafka_cluster }} are offline{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)`
          }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"}))
        - 60
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaUnderMinISR
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderMinISR",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderMinISR",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: '{{ $count := "Some" }}{{ range query `max by (kafka_cluster,
          cluster) (kafka_under_min_isr_partitions)` }}{{ if and .Value (eq .Labels.kafka_cluster
          $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count
          = .Value }}{{ end }}{{ end }}{{ $count }} partitions of {{ $labels.kafka_cluster
          }} have fewer in-sync replicas than min.insync.replicas. From Kafka 3.7
          on, consumers get no new messages from them. Since {{ $value | humanizeTimestamp
          }}.'
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderMinISR",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderMinISR",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderMinISR",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderMinISR",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderMinISR",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderMinISR.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderMinISR.md{{
          end }}'
        summary: Partitions of {{ $labels.kafka_cluster }} reject writes with acks=all{{
          with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"}))
        - 120
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaNoController
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: Nobody elects leaders in {{ $labels.kafka_cluster }}. If a broker
          fails now, its partitions go offline. Topics cannot be created or changed.
          Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaNoController.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaNoController.md{{
          end }}'
        summary: '{{ $labels.kafka_cluster }} has no active controller{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)`
          }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}'
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaNoController"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaNoController"}))
        - 60
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaUncleanElection
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElection",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElection",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: '{{ $labels.kafka_cluster }} elected a leader from outside the
          ISR, or the end offset of a partition decreased. evenkeel''s log names the
          partitions. Since {{ $value | humanizeTimestamp }}.'
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElection",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElection",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElection",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElection",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElection",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElection.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElection.md{{
          end }}'
        summary: Messages were lost in {{ $labels.kafka_cluster }}{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)`
          }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"}))
        - 0
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaManyBrokersDown
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaManyBrokersDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaManyBrokersDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: '{{ $count := "Some" }}{{ range query `count by (kafka_cluster,
          cluster) (max by (kafka_cluster, cluster, broker) (kafka_broker_registered)
          == 0 and on (kafka_cluster, cluster, broker) max by (kafka_cluster, cluster,
          broker) (4 * kafka_broker_replicas) >= on (kafka_cluster, cluster) group_left
          avg by (kafka_cluster, cluster) (kafka_broker_replicas > 0))` }}{{ if and
          .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster
          $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ $count }} brokers
          of {{ $labels.kafka_cluster }}, a whole rack or more than a tenth of all,
          have replicas but are not registered. Since {{ $value | humanizeTimestamp
          }}.'
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaManyBrokersDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaManyBrokersDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaManyBrokersDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaManyBrokersDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaManyBrokersDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaManyBrokersDown.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaManyBrokersDown.md{{
          end }}'
        summary: Several brokers of {{ $labels.kafka_cluster }} are down{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)`
          }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"}))
        - 120
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaBrokerDown
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has
          replicas but is not registered. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerDown",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerDown.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerDown.md{{
          end }}'
        summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is down{{
          with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown"})
        <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown"}))
        - 600
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaBrokerUnreachable
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is
          registered, but evenkeel cannot reach it, or cannot open a new connection
          to it.{{ range query `group by (kafka_cluster, cluster, status, broker)
          (kafka_broker_status{status!="alive"} == 1)` }}{{ if and (eq .Labels.kafka_cluster
          $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) (eq .Labels.broker
          $labels.broker) }} Status: {{ .Labels.status }}.{{ end }}{{ end }} Since
          {{ $value | humanizeTimestamp }}.'
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerUnreachable",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerUnreachable.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerUnreachable.md{{
          end }}'
        summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} cannot
          be reached{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk
          by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: max by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"})
        <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"}))
        - 300 unless on (kafka_cluster, cluster, broker) (kafka_broker_up == 1 unless
        on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster,
        kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaBrokerAcceptsNothing
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerAcceptsNothing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerAcceptsNothing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} responds,
          but acknowledges no messages. Its disk may hang. Since {{ $value | humanizeTimestamp
          }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerAcceptsNothing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerAcceptsNothing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerAcceptsNothing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerAcceptsNothing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerAcceptsNothing",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerAcceptsNothing.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerAcceptsNothing.md{{
          end }}'
        summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} accepts
          no messages{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk
          by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"})
        <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"}))
        - 60
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: critical
    - alert: KafkaLogDirOffline
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLogDirOffline",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLogDirOffline",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has
          taken a log directory offline, with any replicas in it. Since {{ $value
          | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLogDirOffline",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLogDirOffline",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLogDirOffline",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLogDirOffline",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLogDirOffline",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLogDirOffline.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLogDirOffline.md{{
          end }}'
        summary: A log directory of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} has failed{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query
          `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLogDirOffline"})
        <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLogDirOffline"}))
        - 60
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaDiskFilling
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaDiskFilling",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaDiskFilling",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: A disk of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} is nearly full, or will be full within 36 hours. The broker then stops,
          or takes the log directory offline. Since {{ $value | humanizeTimestamp
          }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaDiskFilling",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaDiskFilling",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaDiskFilling",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaDiskFilling",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaDiskFilling",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaDiskFilling.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaDiskFilling.md{{
          end }}'
        summary: A disk of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} will soon be full{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range
          query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq
          .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"})
        <= max by (kafka_cluster, cluster, broker, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"}))
        - 180
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: '{{ $labels.severity }}'
    - alert: KafkaUnderReplicated
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderReplicated",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderReplicated",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: Replicas of {{ $count := "some" }}{{ range query `max by (kafka_cluster,
          cluster) (kafka_under_replicated_partitions{reason="lagging"})` }}{{ if
          and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster
          $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ $count }} partitions
          of {{ $labels.kafka_cluster }} are out of sync, although their brokers are
          running. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderReplicated",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderReplicated",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderReplicated",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderReplicated",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderReplicated",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderReplicated.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderReplicated.md{{
          end }}'
        summary: Partitions of {{ $labels.kafka_cluster }} have lagging replicas{{
          with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"}))
        - 900
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaWritesSlow
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaWritesSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaWritesSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: A broker of {{ $labels.kafka_cluster }} needs {{ $count := "some"
          }}{{ range query `max by (kafka_cluster, cluster) (kafka_probe_recent_acknowledgment_seconds)`
          }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq
          .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end
          }}{{ $count }} seconds to acknowledge a message with acks=all. Since {{
          $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaWritesSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaWritesSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaWritesSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaWritesSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaWritesSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaWritesSlow.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaWritesSlow.md{{
          end }}'
        summary: Writes to {{ $labels.kafka_cluster }} are slow{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)`
          }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"}))
        - 300
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaISRFlapping
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaISRFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaISRFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} left the ISR again and again within 30 minutes. Since {{ $value | humanizeTimestamp
          }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaISRFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaISRFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaISRFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaISRFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaISRFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaISRFlapping.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaISRFlapping.md{{
          end }}'
        summary: Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
          }} leave the ISR repeatedly{{ with $labels.cluster }} ({{ . }}){{ end }}{{
          range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{
          if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"})
        <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"}))
        - 0
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaBrokerFlapping
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} registered
          again and again within an hour. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerFlapping",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,broker=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.broker
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerFlapping.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerFlapping.md{{
          end }}'
        summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} restarts
          repeatedly{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk
          by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"})
        <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"}))
        - 0
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaLeadershipImbalanced
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeadershipImbalanced",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeadershipImbalanced",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: '{{ $count := "Some" }}{{ range query `max by (kafka_cluster,
          cluster) (kafka_not_preferred_partitions{electable="true"})` }}{{ if and
          .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster
          $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ $count }} partitions
          of {{ $labels.kafka_cluster }} are not led by their preferred leader, although
          it is in sync. Since {{ $value | humanizeTimestamp }}.'
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeadershipImbalanced",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeadershipImbalanced",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeadershipImbalanced",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeadershipImbalanced",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeadershipImbalanced",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLeadershipImbalanced.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLeadershipImbalanced.md{{
          end }}'
        summary: The leadership of {{ $labels.kafka_cluster }} is imbalanced{{ with
          $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLeadershipImbalanced"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLeadershipImbalanced"}))
        - 1800
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaQuorumAtRisk
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: A KRaft controller of {{ $labels.kafka_cluster }} does not follow
          the leader. If another one fails, there is no active controller. Since {{
          $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaQuorumAtRisk.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaQuorumAtRisk.md{{
          end }}'
        summary: The controller quorum of {{ $labels.kafka_cluster }} cannot lose
          another controller{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range
          query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq
          .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaQuorumAtRisk"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaQuorumAtRisk"}))
        - 300
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaCertificateExpiring
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaCertificateExpiring",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaCertificateExpiring",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: A certificate of the brokers of {{ $labels.kafka_cluster }},
          of its ZooKeeper servers or of evenkeel expires within 14 days. After that,
          new connections fail. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaCertificateExpiring",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaCertificateExpiring",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaCertificateExpiring",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaCertificateExpiring",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaCertificateExpiring",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaCertificateExpiring.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaCertificateExpiring.md{{
          end }}'
        summary: A certificate of {{ $labels.kafka_cluster }} expires soon{{ with
          $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaCertificateExpiring"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaCertificateExpiring"}))
        - 300
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaBrokerLossRisk
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: If one broker of {{ $labels.kafka_cluster }} stops, partitions
          go offline or reject writes, or the controllers lose their quorum. Since
          {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerLossRisk.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerLossRisk.md{{
          end }}'
        summary: '{{ $labels.kafka_cluster }} would not survive the loss of a broker{{
          with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}'
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerLossRisk"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerLossRisk"}))
        - 1800
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaRackLossRisk
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaRackLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaRackLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: If one rack of {{ $labels.kafka_cluster }} fails, partitions
          go offline or reject writes, or the controllers lose their quorum. Since
          {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaRackLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaRackLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaRackLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaRackLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaRackLossRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaRackLossRisk.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaRackLossRisk.md{{
          end }}'
        summary: '{{ $labels.kafka_cluster }} would not survive the loss of a rack{{
          with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}'
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaRackLossRisk"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaRackLossRisk"}))
        - 1800
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaUncleanElectionRisk
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElectionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElectionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: If the last in-sync replica of such a topic in {{ $labels.kafka_cluster
          }} fails, acknowledged messages are lost. Since {{ $value | humanizeTimestamp
          }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElectionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElectionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElectionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElectionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElectionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElectionRisk.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElectionRisk.md{{
          end }}'
        summary: Topics of {{ $labels.kafka_cluster }} allow unclean elections{{ with
          $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElectionRisk"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElectionRisk"}))
        - 1800
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaLeftoverThrottleRisk
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeftoverThrottleRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeftoverThrottleRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: Replicas in {{ $labels.kafka_cluster }} that fall out of sync
          catch up slowly or never. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeftoverThrottleRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeftoverThrottleRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeftoverThrottleRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeftoverThrottleRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeftoverThrottleRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLeftoverThrottleRisk.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLeftoverThrottleRisk.md{{
          end }}'
        summary: A replication throttle was left in {{ $labels.kafka_cluster }}{{
          with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLeftoverThrottleRisk"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLeftoverThrottleRisk"}))
        - 3600
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaStalledReassignmentRisk
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStalledReassignmentRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStalledReassignmentRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: The new replicas of a partition of {{ $labels.kafka_cluster }}
          get no closer to their leader. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStalledReassignmentRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStalledReassignmentRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStalledReassignmentRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStalledReassignmentRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStalledReassignmentRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaStalledReassignmentRisk.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaStalledReassignmentRisk.md{{
          end }}'
        summary: A reassignment in {{ $labels.kafka_cluster }} makes no progress{{
          with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaStalledReassignmentRisk"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaStalledReassignmentRisk"}))
        - 300
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
    - alert: KafkaHangingTransactionRisk
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaHangingTransactionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaHangingTransactionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: A transaction in {{ $labels.kafka_cluster }} has outlasted its
          timeout. It blocks consumers with read_committed, and compaction. Since
          {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaHangingTransactionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaHangingTransactionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaHangingTransactionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaHangingTransactionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaHangingTransactionRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaHangingTransactionRisk.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaHangingTransactionRisk.md{{
          end }}'
        summary: A transaction hangs in {{ $labels.kafka_cluster }}{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)`
          }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address
          }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaHangingTransactionRisk"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaHangingTransactionRisk"}))
        - 300
      keep_firing_for: 5m
      labels:
        component: kafka
        severity: warning
  - name: evenkeel-zookeeper
    rules:
    - alert: ZooKeeperQuorumLost
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumLost",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumLost",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: Kafka cannot elect leaders or change topics, and loses brokers
          whose sessions expire. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumLost",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumLost",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumLost",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumLost",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumLost",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumLost.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumLost.md{{
          end }}'
        summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has no quorum{{
          with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id)
          (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id
          }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"}))
        - 60 unless on (kafka_cluster, cluster) (zk_ensemble_has_quorum == 1 unless
        on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster,
        kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
      keep_firing_for: 5m
      labels:
        component: zookeeper
        severity: critical
    - alert: ZooKeeperMultipleLeaders
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperMultipleLeaders",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperMultipleLeaders",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: The servers configured for {{ $labels.kafka_cluster }} belong
          to different ensembles with different data. Since {{ $value | humanizeTimestamp
          }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperMultipleLeaders",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperMultipleLeaders",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperMultipleLeaders",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperMultipleLeaders",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperMultipleLeaders",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperMultipleLeaders.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperMultipleLeaders.md{{
          end }}'
        summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has several
          leaders{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk
          by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"}))
        - 60
      keep_firing_for: 5m
      labels:
        component: zookeeper
        severity: critical
    - alert: ZooKeeperQuorumAtRisk
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | value | humanizeTimestamp }}{{ end }}'
        description: If another ZooKeeper server of {{ $labels.kafka_cluster }} fails,
          there is no quorum. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id | query }}{{
          or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumAtRisk.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumAtRisk.md{{
          end }}'
        summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} cannot lose
          another server{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query
          `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"})
        <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"}))
        - 300 unless on (kafka_cluster, cluster) (zk_ensemble_serving_voters > floor(zk_ensemble_voters
        / 2) + 1 unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster)
        (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known))
        > 1)
      keep_firing_for: 5m
      labels:
        component: zookeeper
        severity: warning
    - alert: ZooKeeperSlow
      annotations:
        action: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.zk_server
          | query }}{{ first . | label "action" }}{{ end }}'
        as_of: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.zk_server
          | query }}{{ first . | value | humanizeTimestamp }}{{ end }}'
        description: Requests are always queued in ZooKeeper server {{ $labels.zk_server
          }} of {{ $labels.kafka_cluster }}. Since {{ $value | humanizeTimestamp }}.
        effects: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.zk_server
          | query }}{{ first . | label "effects" }}{{ end }}'
        problem: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.zk_server
          | query }}{{ first . | label "problem" }}{{ end }}'
        problem_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.zk_server
          | query }}{{ first . | label "problem_url" }}{{ end }}'
        reason: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.zk_server
          | query }}{{ first . | label "reason" }}{{ end }}'
        runbook_url: '{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})`
          $labels.kafka_cluster $labels.cluster $labels.kafka_cluster_id $labels.zk_server
          | query }}{{ or (first . | label "runbook_url") "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperSlow.md"
          }}{{ else }}https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperSlow.md{{
          end }}'
        summary: ZooKeeper server {{ $labels.zk_server }} of {{ $labels.kafka_cluster
          }} is slow{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk
          by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id
          $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      expr: min by (kafka_cluster, cluster, zk_server, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"})
        <= max by (kafka_cluster, cluster, zk_server, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"}))
        - 300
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
