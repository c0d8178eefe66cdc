---
# Source: evenkeel/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "ek"
  namespace: "kafka"
  labels: 
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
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
# Source: evenkeel/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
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
# Source: evenkeel/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "ek"
  namespace: "kafka"
  labels: 
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
    team: streaming
  annotations: 
    eks.amazonaws.com/role-arn: arn:aws:iam::123456789012:role/evenkeel
automountServiceAccountToken: false
---
# Source: evenkeel/templates/config.yaml
apiVersion: v1
kind: Secret
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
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
      labels:
        cluster: eu
        env: prod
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
# Source: evenkeel/templates/extra.yaml
apiVersion: v1
data:
  krb5.conf: ""
kind: ConfigMap
metadata:
  name: krb5
  namespace: 'monitoring'
---
# Source: evenkeel/templates/extra.yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: ek-more}
---
# Source: evenkeel/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    c: d
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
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
# Source: evenkeel/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
    team: streaming
    app.kubernetes.io/component: "all"
  annotations: 
    argocd.argoproj.io/sync-wave: "1"
spec:
  replicas: 2
  revisionHistoryLimit: 3
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  # The old pod keeps running until the new one has polled Kafka and taken over a pause of elections.
  # This leaves time for two failed polls.
  minReadySeconds: 60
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
        app.kubernetes.io/version: "0.6.0"
        app.kubernetes.io/part-of: evenkeel
        app.kubernetes.io/managed-by: Helm
        helm.sh/chart: evenkeel-0.6.0
        team: streaming
        app.kubernetes.io/component: "all"
        evenkeel/shard: "0"
      annotations:
        a: b
        # Replaces the pods if the configuration changes.
        checksum/config: faecb5b109b1b81087f4ec8cee0c642abc3831895a312c17c0885f1de70dcad0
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
            - {name: EVENKEEL_STATE_EPHEMERAL_DIR, value: /var/lib/evenkeel}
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
# Source: evenkeel/templates/ingress.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: "ek"
  namespace: "kafka"
  labels: 
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
    team: streaming
  annotations: 
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
spec:
  ingressClassName: "nginx"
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
# Source: evenkeel/templates/monitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: "ek"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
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
# Source: evenkeel/templates/prometheusrule.yaml
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: "ek"
  namespace: "monitoring"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
    team: streaming
    release: prometheus
spec:
  groups:
    - name: "evenkeel-absent"
      rules: 
        - alert: EvenkeelAbsent
          annotations:
            description: Prometheus has no current metrics from evenkeel or from one of its
              shards. Alerts for {{ if $labels.kafka_cluster }}cluster {{ $labels.kafka_cluster
              }}{{ else }}Kafka clusters{{ end }} cannot fire.
            runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
            summary: '{{ if $labels.kafka_cluster }}Cluster {{ $labels.kafka_cluster }} is{{
              else }}Kafka clusters are{{ end }} not being monitored{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              last_over_time(evenkeel_cluster_known{kafka_cluster_id=%q}[1d]))` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}'
          expr: |-
            absent(evenkeel_build_info)
            # The polls of a cluster are old, or its instances are gone while others run.
            or time() - max by (kafka_cluster, cluster, env) (
                evenkeel_poll_timestamp_seconds
                or topk by (kafka_cluster, cluster, env) (1, last_over_time(evenkeel_poll_timestamp_seconds[1d]) unless on (job, instance, cluster) evenkeel_build_info)
                # A cluster was renamed if its ID is still monitored, unless it had two names for over 15 minutes.
                unless on (job, instance, kafka_cluster, cluster) (
                  last_over_time(evenkeel_cluster_known[1d])
                  and on (cluster, kafka_cluster_id) evenkeel_cluster_known
                  unless on (cluster, kafka_cluster_id) count_over_time(
                    (count by (cluster, kafka_cluster_id) (group by (cluster, kafka_cluster_id, kafka_cluster) (evenkeel_cluster_known)) > 1)[1d:1m]
                  ) > 15
                )
              ) > 120
              and on () evenkeel_build_info
              # The labels of the cluster may have changed.
              unless on (kafka_cluster, cluster) time() - evenkeel_poll_timestamp_seconds <= 120
            # No poll has succeeded since the start.
            or group by (kafka_cluster, cluster, env) (evenkeel_poll_failures_total) unless on (kafka_cluster, cluster) evenkeel_poll_timestamp_seconds
            # Polls fail so often that the analysis may never get beyond its first one.
            or min by (kafka_cluster, cluster, env) (increase(evenkeel_poll_failures_total[10m])) > 4
            # One of several clusters with the default name is gone. A new instance may not have learned its ID yet.
            or group by (kafka_cluster, cluster, env, kafka_cluster_id) (
                last_over_time(evenkeel_cluster_known{kafka_cluster="default"}[1d]) == 1
                unless on (job, instance, cluster) evenkeel_cluster_known
                unless on (address) evenkeel_cluster_known == 0
              )
              unless on (kafka_cluster_id) evenkeel_cluster_known
              and on (kafka_cluster, cluster) evenkeel_cluster_known
            # A shard is gone.
            or count by (kafka_cluster, cluster, env) (count by (kafka_cluster, cluster, env, shard) (evenkeel_shard_info)) < max by (kafka_cluster, cluster, env) (evenkeel_shards)
          for: 5m
          keep_firing_for: 5m
          labels:
            component: evenkeel
            namespace: kafka
            severity: critical
            team: streaming
    - name: "evenkeel-evenkeel"
      rules: 
        - alert: KafkaStatusUnknown
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: evenkeel cannot read broker or partition metadata from cluster {{
              $labels.kafka_cluster }}. Other alerts for this cluster might not fire. Since
              {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: The status of cluster {{ $labels.kafka_cluster }} is unknown{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address
              }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              max by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"})) - 300
              unless on (kafka_cluster, cluster) (
                min by (kafka_cluster, cluster, env, instance) (evenkeel_collector_success{collector=~"isr|brokers"}) == 1
                unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"}
                unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
              ),
              "__name__", "KafkaStatusUnknown", "", "")
          keep_firing_for: 5m
          labels:
            component: evenkeel
            namespace: kafka
            severity: critical
            team: streaming
        - alert: EvenkeelElectionFailed
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: evenkeel could not restore all preferred leaders in cluster {{ $labels.kafka_cluster
              }}. GET /api/v1/elections returns the affected partitions and the reason for
              the failure. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: A preferred leader election failed in cluster {{ $labels.kafka_cluster
              }}{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"})) - 0,
              "__name__", "EvenkeelElectionFailed", "", "")
          keep_firing_for: 5m
          labels:
            component: evenkeel
            namespace: kafka
            severity: warning
            team: streaming
        - alert: EvenkeelCollectorFailing
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.collector "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.collector "") | query }}{{ value . | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}{{ end }}'
            description: Metrics from the {{ $labels.collector }} collector are missing for
              cluster {{ $labels.kafka_cluster }}. Alerts that depend on these metrics cannot
              fire. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000`
              `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.collector "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.collector "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.collector "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.collector "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.collector "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: The {{ $labels.collector }} collector is failing for cluster {{ $labels.kafka_cluster
              }}{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              max by (kafka_cluster, cluster, env, collector, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"})
              <= max by (kafka_cluster, cluster, env, collector, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"})) - 600
              unless on (kafka_cluster, cluster, collector) (
                evenkeel_collector_success == 1 unless on (kafka_cluster, cluster) evenkeel_shards
                unless on (instance, kafka_cluster, cluster, collector) kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"}
                unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
              ),
              "__name__", "EvenkeelCollectorFailing", "", "")
          keep_firing_for: 5m
          labels:
            component: evenkeel
            namespace: kafka
            severity: warning
            team: streaming
        - alert: EvenkeelDegraded
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: evenkeel has a problem with its state file, configuration, DNS lookups
              or alerting, or it has encountered a bug. Alerts may be missing. For details,
              see the status page for cluster {{ $labels.kafka_cluster }}. Since {{ $value
              | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: The evenkeel instance that monitors cluster {{ $labels.kafka_cluster
              }} is degraded{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelDegraded"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelDegraded"})) - 600,
              "__name__", "EvenkeelDegraded", "", "")
          keep_firing_for: 5m
          labels:
            component: evenkeel
            namespace: kafka
            severity: warning
            team: streaming
    - name: "evenkeel-groups"
      rules: 
        - alert: KafkaConsumerGroupLostMessages
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ value . | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}{{ end }}'
            description: Messages were deleted by the retention policy before group {{ reReplaceAll
              `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster
              }} consumed them. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ $url = or (label "runbook_url" .) $url
              }}{{ end }}{{ $url }}'
            summary: Consumer group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup
              "") }} in cluster {{ $labels.kafka_cluster }} lost messages{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address
              }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              (
                min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"})
                <= max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"})) - 0
              ) * on (kafka_cluster, cluster, consumergroup) group_left (owner) topk by (cluster, kafka_cluster, consumergroup) (
                1, label_replace(kafka_consumergroup_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)")
              ) or on (kafka_cluster, cluster, consumergroup) (
                min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"})
                <= max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"})) - 0
              ),
              "__name__", "KafkaConsumerGroupLostMessages", "", "")
          keep_firing_for: 5m
          labels:
            component: consumers
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaConsumerGroupWillLoseMessages
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ value . | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}{{ end }}'
            description: The retention policy will soon delete messages that group {{ reReplaceAll
              `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster
              }} has not yet consumed. Since {{ $value | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ $url = or (label "runbook_url" .) $url
              }}{{ end }}{{ $url }}'
            summary: Consumer group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup
              "") }} in cluster {{ $labels.kafka_cluster }} will lose messages{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address
              }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              (
                min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"})
                <= max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"})) - 120
              ) * on (kafka_cluster, cluster, consumergroup) group_left (owner) topk by (cluster, kafka_cluster, consumergroup) (
                1, label_replace(kafka_consumergroup_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)")
              ) or on (kafka_cluster, cluster, consumergroup) (
                min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"})
                <= max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"})) - 120
              ),
              "__name__", "KafkaConsumerGroupWillLoseMessages", "", "")
          keep_firing_for: 5m
          labels:
            component: consumers
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaConsumerGroupLagging
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ value . | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}{{ end }}'
            description: Group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup
              "") }} in cluster {{ $labels.kafka_cluster }} has unread messages that have
              been waiting longer than its lag objective allows. The lag does not match any
              recurring pattern that evenkeel has learned for the group. Since {{ $value |
              humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ $url = or (label "runbook_url" .) $url
              }}{{ end }}{{ $url }}'
            summary: Consumer group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup
              "") }} in cluster {{ $labels.kafka_cluster }} is lagging{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address
              }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              (
                min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"})
                <= max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"})) - 300
              ) * on (kafka_cluster, cluster, consumergroup) group_left (owner) topk by (cluster, kafka_cluster, consumergroup) (
                1, label_replace(kafka_consumergroup_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)")
              ) or on (kafka_cluster, cluster, consumergroup) (
                min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"})
                <= max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"})) - 300
              ),
              "__name__", "KafkaConsumerGroupLagging", "", "")
          keep_firing_for: 5m
          labels:
            component: consumers
            namespace: kafka
            severity: critical
            team: payments
        - alert: KafkaGroupMembersMissing
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ value . | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}{{ end }}'
            description: Group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup
              "") }} in cluster {{ $labels.kafka_cluster }} has fewer members than before,
              or its members keep rejoining. For example, a Kafka Connect worker may have
              stopped. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000`
              `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.consumergroup "") | query }}{{ $url = or (label "runbook_url" .) $url
              }}{{ end }}{{ $url }}'
            summary: Group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup "")
              }} in cluster {{ $labels.kafka_cluster }} has lost members or keeps rebalancing{{
              with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{
              range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              (
                min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"})
                <= max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"})) - 5400
              ) * on (kafka_cluster, cluster, consumergroup) group_left (owner) topk by (cluster, kafka_cluster, consumergroup) (
                1, label_replace(kafka_consumergroup_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)")
              ) or on (kafka_cluster, cluster, consumergroup) (
                min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"})
                <= max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"})) - 5400
              ),
              "__name__", "KafkaGroupMembersMissing", "", "")
          keep_firing_for: 5m
          labels:
            component: consumers
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaTopicSilent
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: Topic {{ $labels.topic }} in cluster {{ $labels.kafka_cluster }}
              has been idle for longer than expected. None of its partitions received a message
              in that time. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{ end
              }}{{ $url }}'
            summary: Topic {{ $labels.topic }} in cluster {{ $labels.kafka_cluster }} is not
              receiving messages{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              (
                min by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicSilent"})
                <= max by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaTopicSilent"})) - 120
              ) * on (kafka_cluster, cluster, topic) group_left (owner) topk by (cluster, kafka_cluster, topic) (
                1, label_replace(kafka_topic_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)")
              ) or on (kafka_cluster, cluster, topic) (
                min by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicSilent"})
                <= max by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaTopicSilent"})) - 120
              ),
              "__name__", "KafkaTopicSilent", "", "")
          keep_firing_for: 5m
          labels:
            component: topics
            namespace: kafka
            severity: '{{ $labels.severity }}'
            team: streaming
        - alert: KafkaTopicUnexpectedMessages
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: Topic {{ $labels.topic }} in cluster {{ $labels.kafka_cluster }}
              received unexpected messages in the last hour. They may be dead-letter messages.
              evenkeel is configured to alert on any write to this topic. Since {{ $value
              | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.topic "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{ end
              }}{{ $url }}'
            summary: Topic {{ $labels.topic }} in cluster {{ $labels.kafka_cluster }} received
              unexpected messages{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              (
                min by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicUnexpectedMessages"})
                <= max by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaTopicUnexpectedMessages"})) - 0
              ) * on (kafka_cluster, cluster, topic) group_left (owner) topk by (cluster, kafka_cluster, topic) (
                1, label_replace(kafka_topic_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)")
              ) or on (kafka_cluster, cluster, topic) (
                min by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicUnexpectedMessages"})
                <= max by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaTopicUnexpectedMessages"})) - 0
              ),
              "__name__", "KafkaTopicUnexpectedMessages", "", "")
          keep_firing_for: 5m
          labels:
            component: topics
            namespace: kafka
            severity: '{{ $labels.severity }}'
            team: streaming
    - name: "evenkeel-kafka"
      rules: 
        - alert: KafkaMetadataLost
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: Cluster {{ $labels.kafka_cluster }} has a new cluster ID, or has
              lost its metadata log or all of its topics at once. Unless it was replaced on
              purpose, restore the metadata, and do not delete meta.properties or format any
              disk. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000`
              `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Cluster {{ $labels.kafka_cluster }} has lost its metadata{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address
              }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaMetadataLost"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaMetadataLost"})) - 60,
              "__name__", "KafkaMetadataLost", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaClusterUnreachable
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: 'evenkeel cannot reach any of the brokers in cluster {{ $labels.kafka_cluster
              }}, or cannot open new connections to them.{{ range query `group by (kafka_cluster,
              cluster, status) (kafka_broker_status{status!="alive"} == 1)` }}{{ if and (eq
              .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster)
              (eq .Labels.broker $labels.broker) }} Status: {{ .Labels.status }}.{{ end }}{{
              end }} Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000`
              `` }}.'
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: All brokers in cluster {{ $labels.kafka_cluster }} are unreachable{{
              with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{
              range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              max by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"})) - 120
              unless on (kafka_cluster, cluster) (
                kafka_cluster_reachable == 1
                unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"}
                unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
              ),
              "__name__", "KafkaClusterUnreachable", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaOfflinePartitions
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: Cluster {{ $labels.kafka_cluster }} has no leader for {{ $count :=
              "some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_offline_partitions)`
              }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster
              $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ print $count |
              reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} of its partitions. Clients cannot produce
              to or consume from the affected partitions. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Partitions in cluster {{ $labels.kafka_cluster }} are offline{{ with
              $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range
              printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at
              {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"})) - 60,
              "__name__", "KafkaOfflinePartitions", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaUnderMinISR
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: The number of in-sync replicas is below min.insync.replicas for {{
              $count := "some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_under_min_isr_partitions)`
              }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster
              $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ print $count |
              reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} of the partitions in cluster {{ $labels.kafka_cluster
              }}. In Kafka 3.7 and later, consumers do not receive new messages from these
              partitions. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Partitions in cluster {{ $labels.kafka_cluster }} are rejecting writes
              with acks=all{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"})) - 120,
              "__name__", "KafkaUnderMinISR", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaNoController
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: Leaders cannot be elected in cluster {{ $labels.kafka_cluster }}.
              If a broker fails now, the partitions it leads will go offline. Topics cannot
              be created or changed. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Cluster {{ $labels.kafka_cluster }} has no active controller{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address
              }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaNoController"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaNoController"})) - 60,
              "__name__", "KafkaNoController", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaMetadataOutdated
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: A broker in cluster {{ $labels.kafka_cluster }} is not receiving
              updates from the controller. Clients cannot access some partitions that are
              new or have a new leader. Since {{ $value | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: A broker in cluster {{ $labels.kafka_cluster }} has outdated or no metadata{{
              with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{
              range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaMetadataOutdated"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaMetadataOutdated"})) - 300,
              "__name__", "KafkaMetadataOutdated", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaUncleanElection
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: Cluster {{ $labels.kafka_cluster }} elected a leader from outside
              the ISR, or the end offset of a partition decreased. See the evenkeel log for
              the affected partitions. Since {{ $value | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Messages were lost in cluster {{ $labels.kafka_cluster }}{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address
              }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"})) - 0,
              "__name__", "KafkaUncleanElection", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaManyBrokersDown
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: In cluster {{ $labels.kafka_cluster }}, {{ $count := "some" }}{{
              range query `count by (kafka_cluster, cluster) (max by (kafka_cluster, cluster,
              broker) (kafka_broker_registered) == 0 and on (kafka_cluster, cluster, broker)
              max by (kafka_cluster, cluster, broker) (4 * kafka_broker_replicas) >= on (kafka_cluster,
              cluster) group_left avg by (kafka_cluster, cluster) (kafka_broker_replicas >
              0))` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq
              .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{
              print $count | reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} brokers that host replicas
              are down. The outage affects an entire rack or more than a tenth of the cluster.
              Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` ``
              }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Several brokers in cluster {{ $labels.kafka_cluster }} are down{{ with
              $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range
              printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at
              {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"})) - 120,
              "__name__", "KafkaManyBrokersDown", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaClusterReplaced
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: The addresses of cluster {{ $labels.kafka_cluster }} lead to a new
              cluster, which may not have the earlier messages. If that was planned, run evenkeel
              accept. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000`
              `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Cluster {{ $labels.kafka_cluster }} was replaced{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address
              }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaClusterReplaced"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaClusterReplaced"})) - 120,
              "__name__", "KafkaClusterReplaced", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaBrokerDown
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }}
              has replicas assigned to it but is not registered. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is
              down{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown"})
              <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown"})) - 300,
              "__name__", "KafkaBrokerDown", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaBrokerUnreachable
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: 'Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster
              }} is registered, but evenkeel cannot reach it or cannot open new connections
              to it.{{ range query `group by (kafka_cluster, cluster, status, broker) (kafka_broker_status{status!="alive"}
              == 1)` }}{{ if and (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster
              $labels.cluster) (eq .Labels.broker $labels.broker) }} Status: {{ .Labels.status
              }}.{{ end }}{{ end }} Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}.'
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is
              unreachable{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"})
              <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"})) - 90
              unless on (kafka_cluster, cluster, broker) (
                kafka_broker_up == 1
                unless on (instance, kafka_cluster, cluster, broker) kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"}
                unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
              ),
              "__name__", "KafkaBrokerUnreachable", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaBrokerAcceptsNothing
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }}
              is responding to requests but is not acknowledging messages. Its disk may be
              hung. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000`
              `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is
              not accepting messages{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"})
              <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"})) - 60,
              "__name__", "KafkaBrokerAcceptsNothing", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: critical
            team: streaming
        - alert: KafkaBrokerNotReady
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }}
              keeps reporting that it is not ready, for example because it is still loading
              consumer groups. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is
              not serving some of its groups or partitions{{ with $labels.cluster }} ({{ .
              }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})`
              . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerNotReady"})
              <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerNotReady"})) - 300,
              "__name__", "KafkaBrokerNotReady", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaLogDirOffline
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }}
              has taken a log directory offline. Any replicas in that directory are also offline.
              Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` ``
              }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} has
              a failed log directory{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLogDirOffline"})
              <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLogDirOffline"})) - 60,
              "__name__", "KafkaLogDirOffline", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaDiskFilling
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: A disk on broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster
              }} is nearly full or will be full within 36 hours. When the disk fills up, the
              broker will shut down or take the log directory offline. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is
              running out of disk space{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with
              $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})`
              . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, broker, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"})
              <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"})) - 180,
              "__name__", "KafkaDiskFilling", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: '{{ $labels.severity }}'
            team: streaming
        - alert: KafkaUnderReplicated
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: Replicas are out of sync for {{ $count := "some" }}{{ range query
              `max by (kafka_cluster, cluster) (kafka_under_replicated_partitions{reason="lagging"})`
              }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster
              $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ print $count |
              reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} of the partitions in cluster {{ $labels.kafka_cluster
              }}, although the brokers that host them are running. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Partitions in cluster {{ $labels.kafka_cluster }} have lagging replicas{{
              with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{
              range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"})) - 86400,
              "__name__", "KafkaUnderReplicated", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaBrokerSlow
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }}
              has repeatedly responded much more slowly than the other brokers. Since {{ $value
              | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is
              slow{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerSlow"})
              <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerSlow"})) - 300,
              "__name__", "KafkaBrokerSlow", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaWritesSlow
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: A broker in cluster {{ $labels.kafka_cluster }} is taking {{ $count
              := "some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_probe_recent_acknowledgment_seconds)`
              }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster
              $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ print $count |
              reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} seconds to acknowledge a message with
              acks=all. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000`
              `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Writes to cluster {{ $labels.kafka_cluster }} are slow{{ with $labels.cluster
              }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1,
              evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address
              }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"})) - 300,
              "__name__", "KafkaWritesSlow", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaISRFlapping
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: Replicas on broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster
              }} have dropped out of the ISR repeatedly in the last 30 minutes. Since {{ $value
              | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: Replicas on broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster
              }} keep dropping out of the ISR{{ with $labels.cluster }} ({{ . }}){{ end }}{{
              with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})`
              . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"})
              <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"})) - 0,
              "__name__", "KafkaISRFlapping", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaBrokerFlapping
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}{{ end }}'
            description: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }}
              has re-registered repeatedly in the last hour. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.broker "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} keeps
              restarting{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"})
              <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"})) - 0,
              "__name__", "KafkaBrokerFlapping", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaControllerFlapping
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: The controllers or the ZooKeeper servers of cluster {{ $labels.kafka_cluster
              }} keep electing a new leader. During each election, partitions cannot get new
              leaders. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000`
              `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: The active controller or the ZooKeeper leader of cluster {{ $labels.kafka_cluster
              }} keeps changing{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaControllerFlapping"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaControllerFlapping"})) - 0,
              "__name__", "KafkaControllerFlapping", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaQuorumAtRisk
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: A KRaft controller in cluster {{ $labels.kafka_cluster }} is not
              keeping up with the quorum leader. If another controller fails, there will be
              no active controller. Since {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)?
              [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: The controller quorum in cluster {{ $labels.kafka_cluster }} cannot tolerate
              another failure{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaQuorumAtRisk"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaQuorumAtRisk"})) - 300,
              "__name__", "KafkaQuorumAtRisk", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaCertificateExpiring
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: In cluster {{ $labels.kafka_cluster }}, a certificate used by a broker,
              ZooKeeper or evenkeel expires within 14 days. Once the certificate has expired,
              new connections will fail. Since {{ $value | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: A certificate for cluster {{ $labels.kafka_cluster }} expires soon{{
              with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{
              range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaCertificateExpiring"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaCertificateExpiring"})) - 300,
              "__name__", "KafkaCertificateExpiring", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaMigrationStalled
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: All brokers in cluster {{ $labels.kafka_cluster }} are in migration
              mode, but no KRaft controller has taken over. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: The migration of cluster {{ $labels.kafka_cluster }} to KRaft has not
              started{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaMigrationStalled"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaMigrationStalled"})) - 3600,
              "__name__", "KafkaMigrationStalled", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaBrokerLossRisk
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: Losing a single broker in cluster {{ $labels.kafka_cluster }} would
              take partitions offline, block writes or break the controller quorum. Since
              {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Cluster {{ $labels.kafka_cluster }} would not survive the loss of a broker{{
              with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{
              range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerLossRisk"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerLossRisk"})) - 1800,
              "__name__", "KafkaBrokerLossRisk", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaRackLossRisk
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: Losing a single rack in cluster {{ $labels.kafka_cluster }} would
              take partitions offline, block writes or break the controller quorum. Since
              {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Cluster {{ $labels.kafka_cluster }} would not survive the loss of a rack{{
              with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{
              range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaRackLossRisk"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaRackLossRisk"})) - 1800,
              "__name__", "KafkaRackLossRisk", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaUncleanElectionRisk
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: Some topics in cluster {{ $labels.kafka_cluster }} can lose acknowledged
              messages if their last in-sync replica fails. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: Topics in cluster {{ $labels.kafka_cluster }} allow unclean leader elections{{
              with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{
              range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElectionRisk"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElectionRisk"})) - 1800,
              "__name__", "KafkaUncleanElectionRisk", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaLeftoverThrottleRisk
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: If replicas in cluster {{ $labels.kafka_cluster }} fall out of sync,
              they will catch up slowly or not at all. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: A replication throttle was left behind in cluster {{ $labels.kafka_cluster
              }}{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLeftoverThrottleRisk"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLeftoverThrottleRisk"})) - 3600,
              "__name__", "KafkaLeftoverThrottleRisk", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaStalledReassignmentRisk
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: The new replicas of a partition in cluster {{ $labels.kafka_cluster
              }} are not catching up with their leader. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: A reassignment in cluster {{ $labels.kafka_cluster }} is not making progress{{
              with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{
              range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query
              }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaStalledReassignmentRisk"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaStalledReassignmentRisk"})) - 300,
              "__name__", "KafkaStalledReassignmentRisk", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
        - alert: KafkaHangingTransactionRisk
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: A transaction in cluster {{ $labels.kafka_cluster }} has exceeded
              its timeout. It is blocking read_committed consumers and log compaction. Since
              {{ $value | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: A transaction is hanging in cluster {{ $labels.kafka_cluster }}{{ with
              $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range
              printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at
              {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaHangingTransactionRisk"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaHangingTransactionRisk"})) - 300,
              "__name__", "KafkaHangingTransactionRisk", "", "")
          keep_firing_for: 5m
          labels:
            component: kafka
            namespace: kafka
            severity: warning
            team: streaming
    - name: "evenkeel-zookeeper"
      rules: 
        - alert: ZooKeeperQuorumLost
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: Kafka cannot elect leaders or change topics, and brokers drop out
              of the cluster when their ZooKeeper sessions expire. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: The ZooKeeper ensemble for cluster {{ $labels.kafka_cluster }} has no
              quorum{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              max by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"})) - 60
              unless on (kafka_cluster, cluster) (
                zk_ensemble_has_quorum == 1
                unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"}
                unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
              ),
              "__name__", "ZooKeeperQuorumLost", "", "")
          keep_firing_for: 5m
          labels:
            component: zookeeper
            namespace: kafka
            severity: critical
            team: streaming
        - alert: ZooKeeperMultipleLeaders
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: The ZooKeeper servers configured for cluster {{ $labels.kafka_cluster
              }} belong to different ensembles with different data. Since {{ $value | humanizeTimestamp
              | reReplaceAll `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: The ZooKeeper ensemble for cluster {{ $labels.kafka_cluster }} has multiple
              leaders{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"})) - 60,
              "__name__", "ZooKeeperMultipleLeaders", "", "")
          keep_firing_for: 5m
          labels:
            component: zookeeper
            namespace: kafka
            severity: critical
            team: streaming
        - alert: ZooKeeperQuorumAtRisk
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ value . | humanizeTimestamp | reReplaceAll `([.][0-9]+)? [+]0000` `` }}{{
              end }}'
            description: If another ZooKeeper server fails, the ensemble for cluster {{ $labels.kafka_cluster
              }} will lose its quorum. Since {{ $value | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query
              }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
            summary: The ZooKeeper ensemble for cluster {{ $labels.kafka_cluster }} cannot
              tolerate another failure{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with
              $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})`
              . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              max by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"})
              <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"})) - 300
              unless on (kafka_cluster, cluster) (
                zk_ensemble_serving_voters > floor(zk_ensemble_voters / 2) + 1
                unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"}
                unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
              ),
              "__name__", "ZooKeeperQuorumAtRisk", "", "")
          keep_firing_for: 5m
          labels:
            component: zookeeper
            namespace: kafka
            severity: warning
            team: streaming
        - alert: ZooKeeperSlow
          annotations:
            action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.zk_server "") | query }}{{ label "action" . }}{{ end }}'
            as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.zk_server "") | query }}{{ value . | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}{{ end }}'
            description: ZooKeeper server {{ $labels.zk_server }} in cluster {{ $labels.kafka_cluster
              }} has a persistent request backlog. Since {{ $value | humanizeTimestamp | reReplaceAll
              `([.][0-9]+)? [+]0000` `` }}.
            effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.zk_server "") | query }}{{ label "effects" . }}{{ end }}'
            problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.zk_server "") | query }}{{ label "problem" . }}{{ end }}'
            problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.zk_server "") | query }}{{ label "problem_url" . }}{{ end }}'
            reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.zk_server "") | query }}{{ label "reason" . }}{{ end }}'
            runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md"
              (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})`
              (or $labels.__name__ $labels.alertname "") (or $labels.kafka_cluster "") (or
              $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or
              $labels.zk_server "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{
              end }}{{ $url }}'
            summary: ZooKeeper server {{ $labels.zk_server }} in cluster {{ $labels.kafka_cluster
              }} is slow{{ with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id
              }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . |
              query }} (at {{ .Labels.address }}){{ end }}{{ end }}
          expr: |-
            label_replace(
              min by (kafka_cluster, cluster, env, zk_server, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"})
              <= max by (kafka_cluster, cluster, env, zk_server, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"})) - 300,
              "__name__", "ZooKeeperSlow", "", "")
          keep_firing_for: 5m
          labels:
            component: disk
            namespace: kafka
            severity: warning
            team: storage
---
# Source: evenkeel/templates/monitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: "ek"
  namespace: "monitoring"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.6.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.6.0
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
# Source: evenkeel/templates/test.yaml
apiVersion: v1
kind: Pod
metadata:
  name: "ek-test"
  namespace: "kafka"
  labels: 
    app.kubernetes.io/instance: evenkeel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/version: 0.6.0
    c: d
    helm.sh/chart: evenkeel-0.6.0
    team: streaming
  annotations:
    a: b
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
