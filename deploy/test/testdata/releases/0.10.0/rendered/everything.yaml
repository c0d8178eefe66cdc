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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
    team: streaming
    app.kubernetes.io/component: "all"
stringData:
  evenkeel.yml: |
    alerts:
      alertmanagers:
      - url: http://alertmanager:9093
      annotations:
        note: |
          it's ours:
           ask us
        runbook_url: https://wiki.example.org/{{ $labels.alertname }}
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
          annotations:
            action: Call us.
            description: 'Down: {{ $labels.broker }}'
            note: ""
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
          annotations:
            note: late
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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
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
        app.kubernetes.io/version: "0.10.0"
        app.kubernetes.io/part-of: evenkeel
        app.kubernetes.io/managed-by: Helm
        helm.sh/chart: evenkeel-0.10.0
        team: streaming
        app.kubernetes.io/component: "all"
        evenkeel/shard: "0"
      annotations:
        a: b
        # Replaces the pods if the configuration changes.
        checksum/config: 1a5aec33f863e540cc94c99bc7ff5c90ab9bc7b96f2ba8c2f39ade694e0b1381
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
            - {name: EVENKEEL_STATE_SHARE, value: "true"}
            - {name: EVENKEEL_WEB_ENABLE_ADMIN_API, value: "true"}
            - {name: EVENKEEL_WEB_EXTERNAL_URL, value: "https://evenkeel.example.org"}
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
            - "--web.admin-users=ansible,ann"
            - --log.level=info
            - --log.format=json
            - "--no-web.systemd-socket"
            - "--web.enable-admin-api"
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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
    team: streaming
    release: prometheus
spec:
  # evenkeel decides what is wrong, and exports when each problem began. A rule fires if that was at
  # least its delay before the latest sample: "- 10 * 60 # delay" waits for ten minutes. Unlike "for",
  # this survives restarts and missed scrapes.
  #
  # To change a delay, set alerts.overrides.NAME.for in evenkeel's configuration, so that its status page
  # agrees, and run "evenkeel rules --config.file=FILE". With Helm, set config.alerts.overrides.NAME.for.
  #
  # The annotations look up evenkeel's diagnosis, and the text after "else" is the fallback. Rules share
  # most lookups through YAML anchors (<<), and label_replace passes the alert's name to them.
  groups:
  - name: "evenkeel-absent"
    rules:
    - alert: EvenkeelAbsent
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
      annotations:
        description: Prometheus has no current metrics from evenkeel or from one of its shards.
          Alerts for {{ if $labels.kafka_cluster }}cluster {{ $labels.kafka_cluster }}{{ else
          }}Kafka clusters{{ end }} cannot fire.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "EvenkeelAbsent" }}
        summary: |-
          {{ if $labels.kafka_cluster }}Cluster {{ $labels.kafka_cluster }} is{{ else }}Kafka clusters are{{ end }} not being monitored
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, last_over_time(evenkeel_cluster_known{kafka_cluster_id=%q}[1d]))` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
  - name: "evenkeel-evenkeel"
    rules:
    - alert: KafkaStatusUnknown
      expr: |-
        label_replace(max by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"}), "__name__", "KafkaStatusUnknown", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"})) - 5 * 60 # delay
        # Do not fire if another instance sees no problem, provided that the cluster's name is unique.
        unless on (kafka_cluster, cluster) (
          min by (kafka_cluster, cluster, env, instance) (evenkeel_collector_success{collector=~"isr|brokers"}) == 1
          unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      labels:
        component: evenkeel
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStatusUnknown",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}evenkeel cannot read broker or partition metadata from cluster {{ $labels.kafka_cluster }}. Other alerts for this cluster might not fire. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaStatusUnknown" }}
        summary: |-
          The status of cluster {{ $labels.kafka_cluster }} is unknown
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: &diagnosis1
          action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query }}{{ label "action" . }}{{ end }}'
          as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
          effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query }}{{ label "effects" . }}{{ end }}'
          problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query }}{{ label "problem" . }}{{ end }}'
          problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query }}{{ label "problem_url" . }}{{ end }}'
          reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query }}{{ label "reason" . }}{{ end }}'
    - alert: EvenkeelElectionFailed
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"}), "__name__", "EvenkeelElectionFailed", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"})) - 0 # delay
      keep_firing_for: 5m
      labels:
        component: evenkeel
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelElectionFailed",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}evenkeel could not restore all preferred leaders in cluster {{ $labels.kafka_cluster }}. GET /api/v1/elections returns the affected partitions and the reason for the failure. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "EvenkeelElectionFailed" }}
        summary: |-
          A preferred leader election failed in cluster {{ $labels.kafka_cluster }}
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: EvenkeelCollectorFailing
      expr: |-
        label_replace(max by (kafka_cluster, cluster, env, collector, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing",fallback_for=""}), "__name__", "EvenkeelCollectorFailing", "", "")
        <= max by (kafka_cluster, cluster, env, collector, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing",fallback_for=""})) - 10 * 60 # delay
        # Do not fire if another instance sees no problem, provided that the cluster's name is unique.
        unless on (kafka_cluster, cluster, collector) (
          evenkeel_collector_success == 1 unless on (kafka_cluster, cluster) evenkeel_shards
          unless on (instance, kafka_cluster, cluster, collector) kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing",fallback_for=""}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      labels:
        component: evenkeel
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelCollectorFailing",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.collector "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Metrics from the {{ $labels.collector }} collector are missing for cluster {{ $labels.kafka_cluster }}. Alerts that depend on these metrics cannot fire. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "EvenkeelCollectorFailing" }}
        summary: |-
          The {{ $labels.collector }} collector is failing for cluster {{ $labels.kafka_cluster }}
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: &diagnosis2
          action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.collector "") | query }}{{ label "action" . }}{{ end }}'
          as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.collector "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
          effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.collector "") | query }}{{ label "effects" . }}{{ end }}'
          problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.collector "") | query }}{{ label "problem" . }}{{ end }}'
          problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.collector "") | query }}{{ label "problem_url" . }}{{ end }}'
          reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,collector=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.collector "") | query }}{{ label "reason" . }}{{ end }}'
    - alert: EvenkeelDegraded
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelDegraded"}), "__name__", "EvenkeelDegraded", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelDegraded"})) - 10 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: evenkeel
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="EvenkeelDegraded",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}evenkeel has a problem with its state file, configuration, DNS lookups or alerting, or it has encountered a bug. Alerts may be missing. For details, see the status page for cluster {{ $labels.kafka_cluster }}. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "EvenkeelDegraded" }}
        summary: |-
          The evenkeel instance that monitors cluster {{ $labels.kafka_cluster }} is degraded
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
  - name: "evenkeel-groups"
    rules:
    - alert: KafkaConsumerGroupLostMessages
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"})
          # Add the owner, if there is one.
          * on (kafka_cluster, cluster, consumergroup) group_left (owner) topk by (cluster, kafka_cluster, consumergroup) (
            1, label_replace(kafka_consumergroup_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)"))
          or on (kafka_cluster, cluster, consumergroup) min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"}), "__name__", "KafkaConsumerGroupLostMessages", "", "")
        <= ignoring (owner) group_left () max without (owner) (max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"}))) - 0 # delay
      keep_firing_for: 5m
      labels:
        component: consumers
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLostMessages",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Messages were deleted by the retention policy before group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster }} consumed them. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaConsumerGroupLostMessages" }}
        summary: |-
          Consumer group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster }} lost messages
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: &diagnosis3
          action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query }}{{ label "action" . }}{{ end }}'
          as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
          effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query }}{{ label "effects" . }}{{ end }}'
          problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query }}{{ label "problem" . }}{{ end }}'
          problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query }}{{ label "problem_url" . }}{{ end }}'
          reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query }}{{ label "reason" . }}{{ end }}'
    - alert: KafkaConsumerGroupWillLoseMessages
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"})
          # Add the owner, if there is one.
          * on (kafka_cluster, cluster, consumergroup) group_left (owner) topk by (cluster, kafka_cluster, consumergroup) (
            1, label_replace(kafka_consumergroup_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)"))
          or on (kafka_cluster, cluster, consumergroup) min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"}), "__name__", "KafkaConsumerGroupWillLoseMessages", "", "")
        <= ignoring (owner) group_left () max without (owner) (max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"}))) - 2 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: consumers
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}The retention policy will soon delete messages that group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster }} has not yet consumed. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaConsumerGroupWillLoseMessages" }}
        summary: |-
          Consumer group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster }} will lose messages
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis3
    - alert: KafkaConsumerGroupLagging
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"})
          # Add the owner, if there is one.
          * on (kafka_cluster, cluster, consumergroup) group_left (owner) topk by (cluster, kafka_cluster, consumergroup) (
            1, label_replace(kafka_consumergroup_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)"))
          or on (kafka_cluster, cluster, consumergroup) min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"}), "__name__", "KafkaConsumerGroupLagging", "", "")
        <= ignoring (owner) group_left () max without (owner) (max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"}))) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: consumers
        namespace: kafka
        severity: critical
        team: payments
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster }} has unread messages that have been waiting longer than its lag objective allows. The lag does not match any recurring pattern that evenkeel has learned for the group. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        note: late
        runbook_url: https://wiki.example.org/{{ "KafkaConsumerGroupLagging" }}
        summary: |-
          Consumer group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster }} is lagging
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis3
    - alert: KafkaGroupMembersMissing
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"})
          # Add the owner, if there is one.
          * on (kafka_cluster, cluster, consumergroup) group_left (owner) topk by (cluster, kafka_cluster, consumergroup) (
            1, label_replace(kafka_consumergroup_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)"))
          or on (kafka_cluster, cluster, consumergroup) min by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"}), "__name__", "KafkaGroupMembersMissing", "", "")
        <= ignoring (owner) group_left () max without (owner) (max by (kafka_cluster, cluster, env, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"}))) - 90 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: consumers
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaGroupMembersMissing",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,consumergroup=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.consumergroup "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster }} has fewer members than before, or its members keep rejoining. For example, a Kafka Connect worker may have stopped. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaGroupMembersMissing" }}
        summary: |-
          Group {{ reReplaceAll `[\p{Cc}\pZ]` " " (or $labels.consumergroup "") }} in cluster {{ $labels.kafka_cluster }} has lost members or keeps rebalancing
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis3
    - alert: KafkaTopicSilent
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicSilent"})
          # Add the owner, if there is one.
          * on (kafka_cluster, cluster, topic) group_left (owner) topk by (cluster, kafka_cluster, topic) (
            1, label_replace(kafka_topic_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)"))
          or on (kafka_cluster, cluster, topic) min by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicSilent"}), "__name__", "KafkaTopicSilent", "", "")
        <= ignoring (owner) group_left () max without (owner) (max by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaTopicSilent"}))) - 2 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: topics
        namespace: kafka
        severity: '{{ $labels.severity }}'
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaTopicSilent",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.topic "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Topic {{ $labels.topic }} in cluster {{ $labels.kafka_cluster }} has been idle for longer than expected. None of its partitions received a message in that time. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaTopicSilent" }}
        summary: |-
          Topic {{ $labels.topic }} in cluster {{ $labels.kafka_cluster }} is not receiving messages
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: &diagnosis4
          action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.topic "") | query }}{{ label "action" . }}{{ end }}'
          as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.topic "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
          effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.topic "") | query }}{{ label "effects" . }}{{ end }}'
          problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.topic "") | query }}{{ label "problem" . }}{{ end }}'
          problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.topic "") | query }}{{ label "problem_url" . }}{{ end }}'
          reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.topic "") | query }}{{ label "reason" . }}{{ end }}'
    - alert: KafkaTopicUnexpectedMessages
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicUnexpectedMessages"})
          # Add the owner, if there is one.
          * on (kafka_cluster, cluster, topic) group_left (owner) topk by (cluster, kafka_cluster, topic) (
            1, label_replace(kafka_topic_owner_info{kafka_owner!=""}, "owner", "$1", "kafka_owner", "(.*)"))
          or on (kafka_cluster, cluster, topic) min by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicUnexpectedMessages"}), "__name__", "KafkaTopicUnexpectedMessages", "", "")
        <= ignoring (owner) group_left () max without (owner) (max by (kafka_cluster, cluster, env, topic, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaTopicUnexpectedMessages"}))) - 0 # delay
      keep_firing_for: 5m
      labels:
        component: topics
        namespace: kafka
        severity: '{{ $labels.severity }}'
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaTopicUnexpectedMessages",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,topic=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.topic "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Topic {{ $labels.topic }} in cluster {{ $labels.kafka_cluster }} received unexpected messages in the last hour. They may be dead-letter messages. evenkeel is configured to alert on any write to this topic. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaTopicUnexpectedMessages" }}
        summary: |-
          Topic {{ $labels.topic }} in cluster {{ $labels.kafka_cluster }} received unexpected messages
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis4
  - name: "evenkeel-kafka"
    rules:
    - alert: KafkaMetadataLost
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaMetadataLost"}), "__name__", "KafkaMetadataLost", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaMetadataLost"})) - 1 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaMetadataLost",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Cluster {{ $labels.kafka_cluster }} has a new cluster ID, or has lost its metadata log or all of its topics at once. Unless it was replaced on purpose, restore the metadata, and do not delete meta.properties or format any disk. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaMetadataLost" }}
        summary: |-
          Cluster {{ $labels.kafka_cluster }} has lost its metadata
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaClusterUnreachable
      expr: |-
        label_replace(max by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"}), "__name__", "KafkaClusterUnreachable", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"})) - 2 * 60 # delay
        # Do not fire if another instance sees no problem, provided that the cluster's name is unique.
        unless on (kafka_cluster, cluster) (
          kafka_cluster_reachable == 1
          unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaClusterUnreachable",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}evenkeel cannot reach any of the brokers in cluster {{ $labels.kafka_cluster }}, or cannot open new connections to them.{{ range query `group by (kafka_cluster, cluster, status) (kafka_broker_status{status!="alive"} == 1)` }}{{ if and (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) (eq .Labels.broker $labels.broker) }} Status: {{ .Labels.status }}.{{ end }}{{ end }} {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaClusterUnreachable" }}
        summary: |-
          All brokers in cluster {{ $labels.kafka_cluster }} are unreachable
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaOfflinePartitions
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"}), "__name__", "KafkaOfflinePartitions", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"})) - 1 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaOfflinePartitions",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Cluster {{ $labels.kafka_cluster }} has no leader for {{ $count := "some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_offline_partitions)` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ print $count | reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} of its partitions. Clients cannot produce to or consume from the affected partitions. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaOfflinePartitions" }}
        summary: |-
          Partitions in cluster {{ $labels.kafka_cluster }} are offline
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaUnderMinISR
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"}), "__name__", "KafkaUnderMinISR", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"})) - 2 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderMinISR",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}The number of in-sync replicas is below min.insync.replicas for {{ $count := "some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_under_min_isr_partitions)` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ print $count | reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} of the partitions in cluster {{ $labels.kafka_cluster }}. In Kafka 3.7 and later, consumers do not receive new messages from these partitions. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaUnderMinISR" }}
        summary: |-
          Partitions in cluster {{ $labels.kafka_cluster }} are rejecting writes with acks=all
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaNoController
      expr: |-
        label_replace(max by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaNoController"}), "__name__", "KafkaNoController", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaNoController"})) - 1 * 60 # delay
        # Do not fire if another instance sees no problem, provided that the cluster's name is unique.
        unless on (kafka_cluster, cluster) (
          kafka_quorum_leader_id >= 0
          unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="KafkaNoController"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Leaders cannot be elected in cluster {{ $labels.kafka_cluster }}. If a broker fails now, the partitions it leads will go offline. Topics cannot be created or changed. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaNoController" }}
        summary: |-
          Cluster {{ $labels.kafka_cluster }} has no active controller
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaMetadataOutdated
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaMetadataOutdated"}), "__name__", "KafkaMetadataOutdated", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaMetadataOutdated"})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaMetadataOutdated",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}A broker in cluster {{ $labels.kafka_cluster }} is not receiving updates from the controller. Clients cannot access some partitions that are new or have a new leader. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaMetadataOutdated" }}
        summary: |-
          A broker in cluster {{ $labels.kafka_cluster }} has outdated or no metadata
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaUncleanElection
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"}), "__name__", "KafkaUncleanElection", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"})) - 0 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElection",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Cluster {{ $labels.kafka_cluster }} elected a leader from outside the ISR, or the log of a partition was truncated. See the evenkeel log for the affected partitions. Back up their replicas on brokers that are down before you start these. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaUncleanElection" }}
        summary: |-
          Messages were lost in cluster {{ $labels.kafka_cluster }}
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaManyBrokersDown
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"}), "__name__", "KafkaManyBrokersDown", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"})) - 2 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaManyBrokersDown",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}In cluster {{ $labels.kafka_cluster }}, {{ $count := "some" }}{{ range query `count by (kafka_cluster, cluster) (max by (kafka_cluster, cluster, broker) (kafka_broker_registered) == 0 and on (kafka_cluster, cluster, broker) max by (kafka_cluster, cluster, broker) (4 * kafka_broker_replicas) >= on (kafka_cluster, cluster) group_left avg by (kafka_cluster, cluster) (kafka_broker_replicas > 0))` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ print $count | reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} brokers that host replicas are down. The outage affects an entire rack or more than a tenth of the cluster. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaManyBrokersDown" }}
        summary: |-
          Several brokers in cluster {{ $labels.kafka_cluster }} are down
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaNewFailure
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, failure, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaNewFailure"}), "__name__", "KafkaNewFailure", "", "")
        <= max by (kafka_cluster, cluster, env, failure, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaNewFailure"})) - 0 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: '{{ $labels.severity }}'
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNewFailure",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,failure=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.failure "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Cluster {{ $labels.kafka_cluster }} has a new failure ({{ $labels.failure }}). Its own alert was already firing for an earlier one. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaNewFailure" }}
        summary: |-
          Cluster {{ $labels.kafka_cluster }} has a new failure ({{ $labels.failure }})
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: &diagnosis5
          action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,failure=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.failure "") | query }}{{ label "action" . }}{{ end }}'
          as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,failure=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.failure "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
          effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,failure=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.failure "") | query }}{{ label "effects" . }}{{ end }}'
          problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,failure=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.failure "") | query }}{{ label "problem" . }}{{ end }}'
          problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,failure=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.failure "") | query }}{{ label "problem_url" . }}{{ end }}'
          reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,failure=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.failure "") | query }}{{ label "reason" . }}{{ end }}'
    - alert: KafkaClusterReplaced
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaClusterReplaced"}), "__name__", "KafkaClusterReplaced", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaClusterReplaced"})) - 2 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaClusterReplaced",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}The addresses of cluster {{ $labels.kafka_cluster }} lead to a new cluster, which may not have the earlier messages. If that was planned, run evenkeel accept. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaClusterReplaced" }}
        summary: |-
          Cluster {{ $labels.kafka_cluster }} was replaced
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaBrokerDown
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown",fallback_for=""}), "__name__", "KafkaBrokerDown", "", "")
        <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown",fallback_for=""})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerDown",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} has replicas assigned to it but is not registered. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerDown" }}
        summary: |-
          Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is down
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: &diagnosis6
          action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ label "action" . }}{{ end }}'
          as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
          effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
          problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
          problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
          reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
    - alert: KafkaBrokerUnreachable
      expr: |-
        label_replace(max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"}), "__name__", "KafkaBrokerUnreachable", "", "")
        <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"})) - 90 # delay
        # Do not fire if another instance sees no problem, provided that the cluster's name is unique.
        unless on (kafka_cluster, cluster, broker) (
          kafka_broker_up == 1
          unless on (instance, kafka_cluster, cluster, broker) kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        action: Call us.
        description: 'Down: {{ $labels.broker }}'
        note: ""
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerUnreachable" }}
        summary: |-
          Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is unreachable
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: &diagnosis7
          as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
          effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ label "effects" . }}{{ end }}'
          problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ label "problem" . }}{{ end }}'
          problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ label "problem_url" . }}{{ end }}'
          reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query }}{{ label "reason" . }}{{ end }}'
    - alert: KafkaBrokerAcceptsNothing
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"}), "__name__", "KafkaBrokerAcceptsNothing", "", "")
        <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"})) - 1 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerAcceptsNothing",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is responding to requests but is not acknowledging messages. Its disk may be hung. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerAcceptsNothing" }}
        summary: |-
          Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is not accepting messages
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis6
    - alert: KafkaBrokerNotReady
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerNotReady"}), "__name__", "KafkaBrokerNotReady", "", "")
        <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerNotReady"})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerNotReady",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} keeps reporting that it is not ready, for example because it is still loading consumer groups. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerNotReady" }}
        summary: |-
          Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is not serving some of its groups or partitions
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis6
    - alert: KafkaLogDirOffline
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLogDirOffline"}), "__name__", "KafkaLogDirOffline", "", "")
        <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLogDirOffline"})) - 1 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLogDirOffline",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} has taken a log directory offline. Any replicas in that directory are also offline. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaLogDirOffline" }}
        summary: |-
          Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} has a failed log directory
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis6
    - alert: KafkaDiskFilling
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, broker, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"}), "__name__", "KafkaDiskFilling", "", "")
        <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"})) - 3 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: '{{ $labels.severity }}'
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaDiskFilling",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}A disk on broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is nearly full or will be full within 36 hours. When the disk fills up, the broker will shut down or take the log directory offline. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaDiskFilling" }}
        summary: |-
          Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is running out of disk space
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis6
    - alert: KafkaUnderReplicated
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"}), "__name__", "KafkaUnderReplicated", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"})) - 1440 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUnderReplicated",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Replicas are out of sync for {{ $count := "some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_under_replicated_partitions{reason="lagging"})` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ print $count | reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} of the partitions in cluster {{ $labels.kafka_cluster }}, although the brokers that host them are running. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaUnderReplicated" }}
        summary: |-
          Partitions in cluster {{ $labels.kafka_cluster }} have lagging replicas
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaBrokerSlow
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerSlow"}), "__name__", "KafkaBrokerSlow", "", "")
        <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerSlow"})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerSlow",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} has repeatedly responded much more slowly than the other brokers. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerSlow" }}
        summary: |-
          Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} is slow
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis6
    - alert: KafkaWritesSlow
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"}), "__name__", "KafkaWritesSlow", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaWritesSlow",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}A broker in cluster {{ $labels.kafka_cluster }} is taking {{ $count := "some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_probe_recent_acknowledgment_seconds)` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ print $count | reReplaceAll `^(\d+)(\d{3})$` `$1,$2` }} seconds to acknowledge a message with acks=all. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaWritesSlow" }}
        summary: |-
          Writes to cluster {{ $labels.kafka_cluster }} are slow
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaISRFlapping
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"}), "__name__", "KafkaISRFlapping", "", "")
        <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"})) - 0 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaISRFlapping",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} or its followers have stalled or dropped out of the ISR repeatedly in the last 30 minutes, or a stall does not end. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaISRFlapping" }}
        summary: |-
          Replication keeps falling behind on broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }}
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis6
  - name: "evenkeel-kafka-2"
    rules:
    - alert: KafkaBrokerFlapping
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"}), "__name__", "KafkaBrokerFlapping", "", "")
        <= max by (kafka_cluster, cluster, env, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"})) - 0 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerFlapping",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,broker=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.broker "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} has re-registered repeatedly in the last hour. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerFlapping" }}
        summary: |-
          Broker {{ $labels.broker }} in cluster {{ $labels.kafka_cluster }} keeps restarting
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis6
    - alert: KafkaControllerFlapping
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaControllerFlapping"}), "__name__", "KafkaControllerFlapping", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaControllerFlapping"})) - 0 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaControllerFlapping",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}The controllers or the ZooKeeper servers of cluster {{ $labels.kafka_cluster }} keep electing a new leader. During each election, partitions cannot get new leaders. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaControllerFlapping" }}
        summary: |-
          The active controller or the ZooKeeper leader of cluster {{ $labels.kafka_cluster }} keeps changing
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaQuorumAtRisk
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaQuorumAtRisk"}), "__name__", "KafkaQuorumAtRisk", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaQuorumAtRisk"})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaQuorumAtRisk",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}A KRaft controller in cluster {{ $labels.kafka_cluster }} is not keeping up with the quorum leader. If another controller fails, there will be no active controller. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaQuorumAtRisk" }}
        summary: |-
          The controller quorum in cluster {{ $labels.kafka_cluster }} cannot tolerate another failure
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaCertificateExpiring
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaCertificateExpiring"}), "__name__", "KafkaCertificateExpiring", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaCertificateExpiring"})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaCertificateExpiring",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}In cluster {{ $labels.kafka_cluster }}, a certificate used by a broker, ZooKeeper or evenkeel expires within 14 days. Once the certificate has expired, new connections will fail. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaCertificateExpiring" }}
        summary: |-
          A certificate for cluster {{ $labels.kafka_cluster }} expires soon
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaMigrationStalled
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaMigrationStalled"}), "__name__", "KafkaMigrationStalled", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaMigrationStalled"})) - 60 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaMigrationStalled",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}All brokers in cluster {{ $labels.kafka_cluster }} are in migration mode, but no KRaft controller has taken over. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaMigrationStalled" }}
        summary: |-
          The migration of cluster {{ $labels.kafka_cluster }} to KRaft has not started
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaBrokerLossRisk
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerLossRisk"}), "__name__", "KafkaBrokerLossRisk", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerLossRisk"})) - 30 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaBrokerLossRisk",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Losing a single broker in cluster {{ $labels.kafka_cluster }} would take partitions offline, block writes or break the controller quorum. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerLossRisk" }}
        summary: |-
          Cluster {{ $labels.kafka_cluster }} would not survive the loss of a broker
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaRackLossRisk
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaRackLossRisk"}), "__name__", "KafkaRackLossRisk", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaRackLossRisk"})) - 30 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaRackLossRisk",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Losing a single rack in cluster {{ $labels.kafka_cluster }} would take partitions offline, block writes or break the controller quorum. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaRackLossRisk" }}
        summary: |-
          Cluster {{ $labels.kafka_cluster }} would not survive the loss of a rack
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaUncleanElectionRisk
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElectionRisk"}), "__name__", "KafkaUncleanElectionRisk", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElectionRisk"})) - 30 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaUncleanElectionRisk",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Some topics in cluster {{ $labels.kafka_cluster }} can lose acknowledged messages if their last in-sync replica fails. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaUncleanElectionRisk" }}
        summary: |-
          Topics in cluster {{ $labels.kafka_cluster }} allow unclean leader elections
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaLeftoverThrottleRisk
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLeftoverThrottleRisk"}), "__name__", "KafkaLeftoverThrottleRisk", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLeftoverThrottleRisk"})) - 60 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaLeftoverThrottleRisk",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}If replicas in cluster {{ $labels.kafka_cluster }} fall out of sync, they will catch up slowly or not at all. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaLeftoverThrottleRisk" }}
        summary: |-
          A replication throttle was left behind in cluster {{ $labels.kafka_cluster }}
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaStalledReassignmentRisk
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaStalledReassignmentRisk"}), "__name__", "KafkaStalledReassignmentRisk", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaStalledReassignmentRisk"})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaStalledReassignmentRisk",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}The new replicas of a partition in cluster {{ $labels.kafka_cluster }} are not catching up with their leader. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaStalledReassignmentRisk" }}
        summary: |-
          A reassignment in cluster {{ $labels.kafka_cluster }} is not making progress
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaHangingTransactionRisk
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaHangingTransactionRisk"}), "__name__", "KafkaHangingTransactionRisk", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaHangingTransactionRisk"})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaHangingTransactionRisk",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}A transaction in cluster {{ $labels.kafka_cluster }} has exceeded its timeout. It is blocking read_committed consumers and log compaction. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaHangingTransactionRisk" }}
        summary: |-
          A transaction is hanging in cluster {{ $labels.kafka_cluster }}
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: KafkaInternalTopicRisk
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaInternalTopicRisk"}), "__name__", "KafkaInternalTopicRisk", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaInternalTopicRisk"})) - 30 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: kafka
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="KafkaInternalTopicRisk",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Consumer groups or transactions cannot work in cluster {{ $labels.kafka_cluster }} until Kafka can create their internal topic. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaInternalTopicRisk" }}
        summary: |-
          Cluster {{ $labels.kafka_cluster }} has too few brokers to create an internal topic
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
  - name: "evenkeel-zookeeper"
    rules:
    - alert: ZooKeeperQuorumLost
      expr: |-
        label_replace(max by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"}), "__name__", "ZooKeeperQuorumLost", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"})) - 1 * 60 # delay
        # Do not fire if another instance sees no problem, provided that the cluster's name is unique.
        unless on (kafka_cluster, cluster) (
          zk_ensemble_has_quorum == 1
          unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      labels:
        component: zookeeper
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumLost",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}Kafka cannot elect leaders or change topics, and brokers drop out of the cluster when their ZooKeeper sessions expire. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "ZooKeeperQuorumLost" }}
        summary: |-
          The ZooKeeper ensemble for cluster {{ $labels.kafka_cluster }} has no quorum
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: ZooKeeperMultipleLeaders
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"}), "__name__", "ZooKeeperMultipleLeaders", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"})) - 1 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: zookeeper
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperMultipleLeaders",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}The ZooKeeper servers configured for cluster {{ $labels.kafka_cluster }} belong to different ensembles with different data. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "ZooKeeperMultipleLeaders" }}
        summary: |-
          The ZooKeeper ensemble for cluster {{ $labels.kafka_cluster }} has multiple leaders
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: ZooKeeperQuorumAtRisk
      expr: |-
        label_replace(max by (kafka_cluster, cluster, env, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"}), "__name__", "ZooKeeperQuorumAtRisk", "", "")
        <= max by (kafka_cluster, cluster, env, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"})) - 5 * 60 # delay
        # Do not fire if another instance sees no problem, provided that the cluster's name is unique.
        unless on (kafka_cluster, cluster) (
          zk_ensemble_serving_voters > floor(zk_ensemble_voters / 2) + 1
          unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      labels:
        component: zookeeper
        namespace: kafka
        severity: warning
        team: streaming
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumAtRisk",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}If another ZooKeeper server fails, the ensemble for cluster {{ $labels.kafka_cluster }} will lose its quorum. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "ZooKeeperQuorumAtRisk" }}
        summary: |-
          The ZooKeeper ensemble for cluster {{ $labels.kafka_cluster }} cannot tolerate another failure
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: *diagnosis1
    - alert: ZooKeeperSlow
      expr: |-
        label_replace(min by (kafka_cluster, cluster, env, zk_server, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"}), "__name__", "ZooKeeperSlow", "", "")
        <= max by (kafka_cluster, cluster, env, zk_server, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"})) - 5 * 60 # delay
      keep_firing_for: 5m
      labels:
        component: disk
        namespace: kafka
        severity: warning
        team: storage
      annotations:
        description: |-
          {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperSlow",kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query -}}
          {{ .Labels.explanation }}
          Do: {{ .Labels.first_step }}
          {{ else }}ZooKeeper server {{ $labels.zk_server }} in cluster {{ $labels.kafka_cluster }} has a slow disk or a persistent request backlog. {{ end -}}
          Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "ZooKeeperSlow" }}
        summary: |-
          ZooKeeper server {{ $labels.zk_server }} in cluster {{ $labels.kafka_cluster }} is slow
          {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
        <<: &diagnosis8
          action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "action" . }}{{ end }}'
          as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
          effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "effects" . }}{{ end }}'
          problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "problem" . }}{{ end }}'
          problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "problem_url" . }}{{ end }}'
          reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,env=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.env "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "reason" . }}{{ end }}'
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
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.10.0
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
    app.kubernetes.io/version: 0.10.0
    c: d
    helm.sh/chart: evenkeel-0.10.0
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
