---
---
apiVersion: v1
kind: Secret
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
    app.kubernetes.io/component: "all"
stringData:
  evenkeel.yml: |
    alerts:
      alertmanagers:
      - url: http://alertmanager:9093
      evaluate: true
      labels:
        namespace: kafka
        team: streaming
      overrides:
        EvenkeelAbsent:
          for: 5m
        KafkaBrokerDown:
          for: 5m
          severity: critical
        KafkaBrokerUnreachable:
          for: 90s
        KafkaConsumerGroupStalled:
          enabled: false
          for: 1h
          severity: info
        KafkaGroupMembersMissing:
          for: 1h30m
        KafkaLeadershipImbalanced:
          enabled: false
        KafkaTransactionHanging:
          labels:
            team: payments
          severity: critical
        KafkaUnderMinISR:
          enabled: true
          threshold: 0.5
        KafkaUnderReplicated:
          for: 1d
        ZooKeeperSlow:
          labels:
            component: disk
            team: storage
          threshold: 100
    clusters:
    - kafka:
        brokers:
        - k1:9092
      name: prod
      rebalance:
        mode: auto
        windows:
        - cron: 0 1 * * *
          duration: 4h
          time_zone: Europe/Berlin
      zookeeper:
        servers:
        - zk1:2181
    state_file: /var/lib/evenkeel/state.json
    web:
      external_url: https://evenkeel.example.org
---
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
    app.kubernetes.io/component: "all"
  annotations: 
    argocd.argoproj.io/sync-wave: "1"
spec:
  replicas: 2
  revisionHistoryLimit: 3
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  selector:
    matchLabels:
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
      app.kubernetes.io/component: "all"
      evenkeel/shard: "0"
  template:
    metadata:
      labels:
        c: d
        app.kubernetes.io/name: "evenkeel"
        app.kubernetes.io/instance: "evenkeel"
        app.kubernetes.io/version: "0.1.0"
        app.kubernetes.io/part-of: evenkeel
        app.kubernetes.io/managed-by: Helm
        helm.sh/chart: evenkeel-0.1.0
        team: streaming
        app.kubernetes.io/component: "all"
        evenkeel/shard: "0"
      annotations:
        a: b
        # Replaces the pods if the configuration changes.
        checksum/config: 91840ec1a308c6610eac1b3d14b7555dbd3e245a3a8f7e927090eac630a8c98f
    spec:
      serviceAccountName: "ek"
      # evenkeel does not use the API of Kubernetes. The token for an IAM role is another volume.
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: 
        
        - name: "mirror"
        - name: "registry"
      priorityClassName: "system-cluster-critical"
      hostAliases: 
        - hostnames:
          - kafka1
          ip: 192.0.2.1
      dnsPolicy: None
      dnsConfig: 
        nameservers:
        - 192.0.2.53
      securityContext: 
        fsGroup: 65532
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      initContainers: 
        - command:
          - "true"
          image: busybox:1.37
          name: wait
      nodeSelector: 
        kubernetes.io/os: linux
      tolerations: 
        - effect: NoSchedule
          key: dedicated
          operator: Exists
      terminationGracePeriodSeconds: 30
      containers:
        - name: evenkeel
          image: "registry.example.org/evenkeel@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
          imagePullPolicy: IfNotPresent
          env:
            - name: EVENKEEL_CONFIG
              value: /etc/evenkeel/config/evenkeel.yml
            - name: GOMAXPROCS
              value: "2"
          envFrom: 
            - secretRef:
                name: aws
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
          args: 
            - --web.listen-address=:9308
            - --web.config.file=/etc/evenkeel/web/web.yml
            - --web.enable-lifecycle
            - --log.level=info
            - --log.format=json
            - "--no-web.systemd-socket"
          ports:
            - {name: http, containerPort: 9308, protocol: TCP}
          livenessProbe:
            tcpSocket: {port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Not /-/ready: it fails until every cluster has been reached. A pod that starts during
          # an outage must serve its metrics and status page, too.
          readinessProbe:
            tcpSocket: {port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          volumeMounts: 
            - {name: config, mountPath: /etc/evenkeel/config, readOnly: true}
            - {name: web, mountPath: /etc/evenkeel/web, readOnly: true}
            - {name: state, mountPath: /var/lib/evenkeel}
            - mountPath: /etc/krb5
              name: krb5
              readOnly: true
        - command:
          - sleep
          - infinity
          image: busybox:1.37
          name: proxy
      volumes: 
        - name: config
          secret: {secretName: "ek"}
        - name: web
          secret: {secretName: "web"}
        - name: state
          emptyDir: {sizeLimit: "1Gi"}
        - configMap:
            name: krb5
          name: krb5
      affinity: 
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: evenkeel
              topologyKey: kubernetes.io/hostname
            weight: 1
      topologySpreadConstraints: 
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: evenkeel
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
---
---
apiVersion: v1
data:
  krb5.conf: ""
kind: ConfigMap
metadata:
  name: krb5
  namespace: 'monitoring'
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ek-more}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: "ek"
  namespace: "kafka"
  labels: 
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
  annotations: 
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
spec:
  ingressClassName: nginx
  tls: 
    - hosts:
      - evenkeel.example.org
      secretName: evenkeel-tls
  rules:
    - host: "evenkeel.example.org"
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: "ek", port: {name: http}}}
    - host: "kafka.example.org"
      http:
        paths:
          - path: /evenkeel
            pathType: Exact
            backend: {service: {name: "ek", port: {name: http}}}
---
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: "ek"
  namespace: "monitoring"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
    release: prometheus
spec:
  jobLabel: app.kubernetes.io/name
  namespaceSelector: {matchNames: ["kafka"]}
  selector:
    matchLabels: 
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
  endpoints: 
    - interval: 15s
      port: http
      relabelings:
      - action: labeldrop
        regex: pod
      scheme: https
      scrapeTimeout: 10s
      tlsConfig:
        insecureSkipVerify: true
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
    release: prometheus
spec:
  jobLabel: app.kubernetes.io/name
  namespaceSelector: {matchNames: ["kafka"]}
  selector:
    matchLabels: 
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
  podMetricsEndpoints: 
    - interval: 15s
      metricRelabelings:
      - action: labeldrop
        regex: pod
      port: http
      scheme: https
      scrapeTimeout: 10s
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "ek"
  namespace: "kafka"
  labels: 
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
spec:
  podSelector:
    matchLabels: 
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: http, protocol: TCP}]
      from: 
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    - to: 
        - ipBlock:
            cidr: 192.0.2.0/24
        - podSelector:
            matchLabels:
              app: kafka
---
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
    app.kubernetes.io/component: "all"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
      app.kubernetes.io/component: "all"
      evenkeel/shard: "0"
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: "ek"
  namespace: "monitoring"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
    release: prometheus
spec:
  groups:
    - name: "evenkeel-absent"
      rules:
        -
          alert: EvenkeelAbsent
          annotations:
            description: Prometheus has no current metrics of evenkeel, or not those of all
              its shards. Alerts on {{ if $labels.kafka_cluster }}{{ $labels.kafka_cluster }}{{
              else }}Kafka clusters{{ end }} cannot fire.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
            summary: '{{ if $labels.kafka_cluster }}{{ $labels.kafka_cluster }} is{{ else }}Kafka
              clusters are{{ end }} not monitored'
          expr: absent(evenkeel_build_info) or time() - max by (kafka_cluster) (evenkeel_poll_timestamp_seconds)
            > 120 or count by (kafka_cluster) (count by (kafka_cluster, shard) (evenkeel_shard_info))
            < max by (kafka_cluster) (evenkeel_shards)
          for: 5m
          keep_firing_for: 5m
          labels:
            component: evenkeel
            namespace: kafka
            severity: critical
            team: streaming
    - name: "evenkeel-evenkeel"
      rules:
        -
          alert: KafkaStatusUnknown
          annotations:
            description: evenkeel cannot read the brokers or partitions of {{ $labels.kafka_cluster
              }}. Other alerts on this cluster may not fire. Since {{ $value | humanizeTimestamp
              }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaStatusUnknown.md
            summary: The status of {{ $labels.kafka_cluster }} is unknown
          expr: max by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"})
            <= time() - 300 unless on (kafka_cluster) min by (kafka_cluster, instance) (evenkeel_collector_success{collector=~"isr|brokers"})
            == 1
          keep_firing_for: 5m
          labels:
            component: evenkeel
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: EvenkeelElectionFailed
          annotations:
            description: evenkeel could not restore all preferred leaders of {{ $labels.kafka_cluster
              }}. GET /api/v1/elections lists the partitions and the reason. Since {{ $value
              | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelElectionFailed.md
            summary: An election of preferred leaders failed in {{ $labels.kafka_cluster }}
          expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"})
            <= time() - 0
          keep_firing_for: 5m
          labels:
            component: evenkeel
            namespace: kafka
            severity: warning
            team: streaming
        -
          alert: EvenkeelCollectorFailing
          annotations:
            description: The metrics of collector {{ $labels.collector }} are missing for {{
              $labels.kafka_cluster }}. Alerts that need them cannot fire. Since {{ $value |
              humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelCollectorFailing.md
            summary: Collector {{ $labels.collector }} of {{ $labels.kafka_cluster }} fails
          expr: max by (kafka_cluster, collector) (kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"})
            <= time() - 600 unless on (kafka_cluster, collector) evenkeel_collector_success
            == 1
          keep_firing_for: 5m
          labels:
            component: evenkeel
            namespace: kafka
            severity: warning
            team: streaming
    - name: "evenkeel-groups"
      rules:
        -
          alert: KafkaConsumerGroupLostMessages
          annotations:
            description: Retention deleted messages before group {{ $labels.consumergroup }}
              of {{ $labels.kafka_cluster }} consumed them. Since {{ $value | humanizeTimestamp
              }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLostMessages.md
            summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
              }} lost messages
          expr: min by (kafka_cluster, consumergroup) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"})
            <= time() - 0
          keep_firing_for: 5m
          labels:
            component: consumers
            namespace: kafka
            severity: warning
            team: streaming
        -
          alert: KafkaConsumerGroupWillLoseMessages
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
            namespace: kafka
            severity: warning
            team: streaming
        -
          alert: KafkaConsumerGroupLagging
          annotations:
            description: The oldest unread message of group {{ $labels.consumergroup }} of {{
              $labels.kafka_cluster }} has waited longer than its lag objective, and longer
              than usual at this hour. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLagging.md
            summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster
              }} is late
          expr: min by (kafka_cluster, consumergroup) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"})
            <= time() - 300
          keep_firing_for: 5m
          labels:
            component: consumers
            namespace: kafka
            severity: critical
            team: payments
        -
          alert: KafkaGroupMembersMissing
          annotations:
            description: Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} had
              more members before. They may be Kafka Connect workers. Since {{ $value | humanizeTimestamp
              }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaGroupMembersMissing.md
            summary: Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has lost
              members
          expr: min by (kafka_cluster, consumergroup) (kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"})
            <= time() - 5400
          keep_firing_for: 5m
          labels:
            component: consumers
            namespace: kafka
            severity: warning
            team: streaming
    - name: "evenkeel-kafka"
      rules:
        -
          alert: KafkaClusterUnreachable
          annotations:
            description: evenkeel cannot reach any broker of {{ $labels.kafka_cluster }}. Since
              {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaClusterUnreachable.md
            summary: No broker of {{ $labels.kafka_cluster }} responds
          expr: max by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"})
            <= time() - 120 unless on (kafka_cluster) kafka_cluster_reachable == 1
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: KafkaOfflinePartitions
          annotations:
            description: '{{ range query `max by (kafka_cluster) (kafka_offline_partitions)`
              }}{{ if eq .Labels.kafka_cluster $labels.kafka_cluster }}{{ .Value }}{{ end }}{{
              end }} partitions of {{ $labels.kafka_cluster }} have no leader. Clients can neither
              write to them nor read them. Since {{ $value | humanizeTimestamp }}.'
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaOfflinePartitions.md
            summary: Partitions of {{ $labels.kafka_cluster }} are offline
          expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"})
            <= time() - 60
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: KafkaUnderMinISR
          annotations:
            description: '{{ range query `max by (kafka_cluster) (kafka_under_min_isr_partitions)`
              }}{{ if eq .Labels.kafka_cluster $labels.kafka_cluster }}{{ .Value }}{{ end }}{{
              end }} partitions of {{ $labels.kafka_cluster }} have fewer in-sync replicas than
              min.insync.replicas. From Kafka 3.7 on, consumers get no new messages from them.
              Since {{ $value | humanizeTimestamp }}.'
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderMinISR.md
            summary: Partitions of {{ $labels.kafka_cluster }} reject writes with acks=all
          expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"})
            <= time() - 120
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: KafkaNoController
          annotations:
            description: Nobody elects leaders in {{ $labels.kafka_cluster }}. If a broker fails
              now, its partitions go offline. Topics cannot be created or changed. Since {{
              $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaNoController.md
            summary: '{{ $labels.kafka_cluster }} has no active controller'
          expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaNoController"})
            <= time() - 60
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: KafkaUncleanElection
          annotations:
            description: '{{ $labels.kafka_cluster }} elected a leader from outside the ISR,
              or the end offset of a partition decreased. evenkeel''s log names the partitions.
              Since {{ $value | humanizeTimestamp }}.'
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElection.md
            summary: Messages were lost in {{ $labels.kafka_cluster }}
          expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"})
            <= time() - 0
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: KafkaManyBrokersDown
          annotations:
            description: '{{ range query `count by (kafka_cluster) (max by (kafka_cluster, broker)
              (kafka_broker_registered) == 0 and on (kafka_cluster, broker) max by (kafka_cluster,
              broker) (4 * kafka_broker_replicas) >= on (kafka_cluster) group_left avg by (kafka_cluster)
              (kafka_broker_replicas > 0))` }}{{ if eq .Labels.kafka_cluster $labels.kafka_cluster
              }}{{ .Value }}{{ end }}{{ end }} brokers of {{ $labels.kafka_cluster }}, more
              than a tenth of them, have replicas but are not registered. Since {{ $value |
              humanizeTimestamp }}.'
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaManyBrokersDown.md
            summary: Several brokers of {{ $labels.kafka_cluster }} are down
          expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"})
            <= time() - 120
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: KafkaBrokerDown
          annotations:
            description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has replicas
              but is not registered. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerDown.md
            summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is down
          expr: min by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown"})
            <= time() - 300
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: KafkaBrokerUnreachable
          annotations:
            description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is registered,
              but evenkeel cannot reach it. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerUnreachable.md
            summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} does not respond
          expr: max by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"})
            <= time() - 90 unless on (kafka_cluster, broker) kafka_broker_up == 1
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        -
          alert: KafkaBrokerAcceptsNothing
          annotations:
            description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} responds,
              but acknowledges no messages. Its disk may hang. Since {{ $value | humanizeTimestamp
              }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerAcceptsNothing.md
            summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} accepts no messages
          expr: min by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"})
            <= time() - 60
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: KafkaLogDirOffline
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
            namespace: kafka
            severity: warning
            team: streaming
        -
          alert: KafkaDiskFilling
          annotations:
            description: A log directory of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
              }} will be full within 36 hours if topics keep growing as they do. The broker
              then stops, or takes the directory offline. Since {{ $value | humanizeTimestamp
              }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaDiskFilling.md
            summary: A disk of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} will
              soon be full
          expr: min by (kafka_cluster, broker, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"})
            <= time() - 900
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: '{{ $labels.severity }}'
            team: streaming
        -
          alert: KafkaUnderReplicated
          annotations:
            description: Replicas of {{ range query `max by (kafka_cluster) (kafka_under_replicated_partitions{reason="lagging"})`
              }}{{ if eq .Labels.kafka_cluster $labels.kafka_cluster }}{{ .Value }}{{ end }}{{
              end }} partitions of {{ $labels.kafka_cluster }} are out of sync, although their
              brokers are running. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderReplicated.md
            summary: Partitions of {{ $labels.kafka_cluster }} have lagging replicas
          expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"})
            <= time() - 86400
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        -
          alert: KafkaWritesSlow
          annotations:
            description: A broker of {{ $labels.kafka_cluster }} needs {{ range query `max by
              (kafka_cluster) (kafka_probe_recent_acknowledgment_seconds)` }}{{ if eq .Labels.kafka_cluster
              $labels.kafka_cluster }}{{ .Value }}{{ end }}{{ end }} seconds to acknowledge
              a message with acks=all. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaWritesSlow.md
            summary: Writes to {{ $labels.kafka_cluster }} are slow
          expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"})
            <= time() - 300
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        -
          alert: KafkaISRFlapping
          annotations:
            description: Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster
              }} left the ISR again and again within 30 minutes. Since {{ $value | humanizeTimestamp
              }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaISRFlapping.md
            summary: Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }}
              leave the ISR repeatedly
          expr: min by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"})
            <= time() - 0
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        -
          alert: KafkaBrokerFlapping
          annotations:
            description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} registered
              again and again within an hour. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerFlapping.md
            summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} restarts repeatedly
          expr: min by (kafka_cluster, broker) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"})
            <= time() - 0
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
    - name: "evenkeel-zookeeper"
      rules:
        -
          alert: ZooKeeperQuorumLost
          annotations:
            description: Kafka cannot elect leaders or change topics, and loses brokers whose
              sessions expire. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumLost.md
            summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has no quorum
          expr: max by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"})
            <= time() - 60 unless on (kafka_cluster) zk_ensemble_has_quorum == 1
          keep_firing_for: 5m
          labels:
            component: zookeeper
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: ZooKeeperMultipleLeaders
          annotations:
            description: The servers configured for {{ $labels.kafka_cluster }} belong to different
              ensembles with different data. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperMultipleLeaders.md
            summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has several leaders
          expr: min by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"})
            <= time() - 60
          keep_firing_for: 5m
          labels:
            component: zookeeper
            namespace: kafka
            severity: critical
            team: streaming
        -
          alert: ZooKeeperQuorumAtRisk
          annotations:
            description: If another ZooKeeper server of {{ $labels.kafka_cluster }} fails, there
              is no quorum. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumAtRisk.md
            summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} cannot lose another
              server
          expr: max by (kafka_cluster) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"})
            <= time() - 300 unless on (kafka_cluster) zk_ensemble_serving_voters > floor(zk_ensemble_voters
            / 2) + 1
          keep_firing_for: 5m
          labels:
            component: zookeeper
            namespace: kafka
            severity: warning
            team: streaming
        -
          alert: ZooKeeperSlow
          annotations:
            description: Requests are always queued in ZooKeeper server {{ $labels.zk_server
              }} of {{ $labels.kafka_cluster }}. Since {{ $value | humanizeTimestamp }}.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperSlow.md
            summary: ZooKeeper server {{ $labels.zk_server }} of {{ $labels.kafka_cluster }}
              is slow
          expr: min by (kafka_cluster, zk_server) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"})
            <= time() - 300
          keep_firing_for: 5m
          labels:
            component: disk
            namespace: kafka
            severity: warning
            team: storage
---
---
apiVersion: v1
kind: Service
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    c: d
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
    app.kubernetes.io/component: "all"
  annotations: 
    a: b
spec:
  type: NodePort
  selector:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/component: "all"
    evenkeel/shard: "0"
  ports:
    - {name: http, port: 9308, targetPort: http, protocol: TCP}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "ek"
  namespace: "kafka"
  labels: 
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
  annotations: 
    eks.amazonaws.com/role-arn: arn:aws:iam::123456789012:role/evenkeel
automountServiceAccountToken: false
---
---
apiVersion: v1
kind: Pod
metadata:
  name: "ek-test"
  namespace: "kafka"
  labels: 
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.1.0
    team: streaming
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  serviceAccountName: "ek"
  # evenkeel does not use the API of Kubernetes. The token for an IAM role is another volume.
  automountServiceAccountToken: false
  enableServiceLinks: false
  imagePullSecrets: 
    
    - name: "mirror"
    - name: "registry"
  priorityClassName: "system-cluster-critical"
  hostAliases: 
    - hostnames:
      - kafka1
      ip: 192.0.2.1
  dnsPolicy: None
  dnsConfig: 
    nameservers:
    - 192.0.2.53
  securityContext: 
    fsGroup: 65532
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  initContainers: 
    - command:
      - "true"
      image: busybox:1.37
      name: wait
  nodeSelector: 
    kubernetes.io/os: linux
  tolerations: 
    - effect: NoSchedule
      key: dedicated
      operator: Exists
  containers:
    - name: check
      args: [check]
      image: "registry.example.org/evenkeel@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
      imagePullPolicy: IfNotPresent
      env:
        - name: EVENKEEL_CONFIG
          value: /etc/evenkeel/config/evenkeel.yml
        - name: GOMAXPROCS
          value: "2"
      envFrom: 
        - secretRef:
            name: aws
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
        - {name: config, mountPath: /etc/evenkeel/config, readOnly: true}
        - {name: web, mountPath: /etc/evenkeel/web, readOnly: true}
        - {name: state, mountPath: /var/lib/evenkeel}
        - mountPath: /etc/krb5
          name: krb5
          readOnly: true
  volumes: 
    - name: config
      secret: {secretName: "ek"}
    - name: web
      secret: {secretName: "web"}
    - name: state
      emptyDir: {sizeLimit: "1Gi"}
    - configMap:
        name: krb5
      name: krb5
