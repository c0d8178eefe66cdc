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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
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
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: evenkeel
              app.kubernetes.io/name: evenkeel
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    - to: 
        - ipBlock:
            cidr: 192.0.2.0/24
        - podSelector:
            matchLabels:
              app: kafka
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: evenkeel
              app.kubernetes.io/name: evenkeel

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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    team: streaming
    app.kubernetes.io/component: "all"
spec:
  maxUnavailable: 1
  selector:
    matchLabels: 
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
      app.kubernetes.io/component: "all"
      evenkeel/service: "ek"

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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    team: streaming
  annotations: 
    argocd.argoproj.io/sync-wave: "0"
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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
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
        KafkaConsumerGroupLagging:
          annotations:
            note: late
          labels:
            team: payments
          severity: critical
        KafkaGroupMembersMissing:
          for: 1h30m
        KafkaLeadershipImbalanced:
          enabled: false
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
  namespace: monitoring
---
# Source: evenkeel/templates/extra.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: ek-more

---
# Source: evenkeel/templates/persistentvolumeclaim.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: "ek-state"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    team: streaming
    app.kubernetes.io/component: "all"
  # The volume has the history, which must outlive a rollback, a new layout and scaling down.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
spec: 
  accessModes: ["ReadWriteOnce"]
  resources:
    requests: {storage: "1Gi"}
---
# Source: evenkeel/templates/persistentvolumeclaim.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: "ek-replica-1-state"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    team: streaming
    app.kubernetes.io/component: "all"
  # The volume has the history, which must outlive a rollback, a new layout and scaling down.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
spec: 
  accessModes: ["ReadWriteOnce"]
  resources:
    requests: {storage: "1Gi"}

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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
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
    evenkeel/service: "ek"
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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    team: streaming
    app.kubernetes.io/component: "all"
  annotations: 
    argocd.argoproj.io/sync-wave: "1"
spec:
  replicas: 1
  revisionHistoryLimit: 3
  # Two pods cannot use the same state file.
  strategy: {type: Recreate}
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
        app.kubernetes.io/version: "0.12.0"
        app.kubernetes.io/part-of: evenkeel
        app.kubernetes.io/managed-by: Helm
        helm.sh/chart: evenkeel-0.12.0
        team: streaming
        app.kubernetes.io/component: "all"
        evenkeel/service: ek
        evenkeel/shard: "0"
      annotations:
        a: b
        # Replaces the pods if the configuration changes.
        checksum/config: 5b10b2239554b422dd0b1ca58095482ab3e17538ebbbc866ba51abe99ccbd273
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
          persistentVolumeClaim: {claimName: "ek-state"}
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
# Source: evenkeel/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "ek-replica1"
  namespace: "kafka"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    team: streaming
    app.kubernetes.io/component: "all"
  annotations: 
    argocd.argoproj.io/sync-wave: "1"
spec:
  replicas: 1
  revisionHistoryLimit: 3
  # Two pods cannot use the same state file.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
      app.kubernetes.io/component: "all"
      evenkeel/replica: "1"
      evenkeel/service: ek
  template:
    metadata:
      labels:
        c: d
        app.kubernetes.io/name: "evenkeel"
        app.kubernetes.io/instance: "evenkeel"
        app.kubernetes.io/version: "0.12.0"
        app.kubernetes.io/part-of: evenkeel
        app.kubernetes.io/managed-by: Helm
        helm.sh/chart: evenkeel-0.12.0
        team: streaming
        app.kubernetes.io/component: "all"
        evenkeel/replica: "1"
        evenkeel/service: ek
      annotations:
        a: b
        # Replaces the pods if the configuration changes.
        checksum/config: 5b10b2239554b422dd0b1ca58095482ab3e17538ebbbc866ba51abe99ccbd273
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
          persistentVolumeClaim: {claimName: "ek-replica-1-state"}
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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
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
      - action: replace
        regex: kafka_alert_firing;(.+)
        sourceLabels:
        - __name__
        - exported_namespace
        targetLabel: namespace
      - action: replace
        regex: kafka_alert_firing()
        sourceLabels:
        - __name__
        targetLabel: exported_namespace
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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    team: streaming
    release: prometheus
spec:
  # evenkeel decides when an alert fires. To change a delay, threshold, severity or label, set
  # alerts.overrides.NAME in its configuration. Only annotations, templates and EvenkeelAbsent need new rules.
  #
  # The recording rules merge the alerts of replicas, and hold them for two hours while no instance confirms them.
  # Some alerting rules wait while another instance disagrees.
  #
  # Annotations share no variables, so each one looks up its own text: $key selects the alert, $texts keeps
  # the instance that has fired it, and topk takes the current text, or else the last one.
  groups:
  - name: "evenkeel"
    rules:
    - expr: |-
        # The firing alerts that no instance exports. They are held for a limited time.
        last_over_time(evenkeel:alerts[5m]) and on (alert, kafka_cluster, broker, collector) ALERTS
        and on (alert, cluster, kafka_cluster, kafka_cluster_id, broker, consumergroup, topic, zk_server, collector, failure) (
          last_over_time(kafka_alert_firing{failure!~"test-.*"}[1h55m])
          unless on (alert, cluster, kafka_cluster, kafka_cluster_id, broker, consumergroup, topic, zk_server, collector, failure) kafka_alert_firing
        )
      record: evenkeel:alerts_gone
    - expr: |-
        # Nobody monitors the cluster. The first shard can judge all but groups and topics.
        evenkeel:alerts_gone and on (kafka_cluster) ALERTS{alertname="EvenkeelAbsent"}
        unless on (kafka_cluster, cluster, kafka_cluster_id) evenkeel_tracking_start_timestamp_seconds{shard=""}
        unless on (kafka_cluster, cluster, kafka_cluster_id, consumergroup, topic) evenkeel_tracking_start_timestamp_seconds{shard="0"}
      record: evenkeel:alerts_unmonitored
    - expr: |-
        # A new instance without state is waiting for the delay, or may not see the problem.
        (
          evenkeel:alerts_gone and on (kafka_cluster, cluster, alert, broker, consumergroup) kafka_problem_start_timestamp_seconds
          or evenkeel:alerts_gone{failure!=""} and on (kafka_cluster, cluster) kafka_problem_start_timestamp_seconds
          or evenkeel:alerts_gone and on (kafka_cluster, cluster) kafka_cluster_health >= 2
          or evenkeel:alerts_gone{consumergroup!=""} and on (kafka_cluster, cluster) kafka_cluster_health
            unless on (kafka_cluster, cluster, consumergroup) kafka_consumergroup_status{status="ok"} == 1
        )
        # An instance that is older than the problem has seen its end.
        unless evenkeel:alerts_gone >= on (kafka_cluster, cluster, kafka_cluster_id) group_left ()
          max without (shard) (min by (kafka_cluster, cluster, kafka_cluster_id, shard) (evenkeel_tracking_start_timestamp_seconds))
      record: evenkeel:alerts_unconfirmed
    - expr: |-
        # One series per alert, with the start of its problem.
        min without (instance, pod, node, topology_kubernetes_io_zone, pod_template_hash, pod_template_generation, controller_revision_hash, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, evenkeel_service, evenkeel_shard, evenkeel_replica, kafka_owner) (
          label_replace(kafka_alert_firing, "owner", "$1", "kafka_owner", "(.+)")
        ) or evenkeel:alerts_unmonitored or evenkeel:alerts_unconfirmed
      record: evenkeel:alerts
    - alert: KafkaMetadataLost
      expr: evenkeel:alerts{alert="KafkaMetadataLost"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaMetadataLost" }}
        <<: &diagnosis1
          description: |-
            {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
            {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
            {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
              {{ $text := label "explanation" . -}}
              {{ if eq $labels.alert "KafkaConsumerGroupLagging" }}{{ $text = reReplaceAll "\nEffect: .*" "" $text }}{{ end }}{{ println $text -}}
              {{ $figures := printf "kafka_problem_figure{%s,instance=%q}" $key (label "instance" .) -}}
              {{ range printf "max by (figure, unit) (%s or last_over_time(%[1]s[5m]) unless on () (%s))" $figures $texts | query | sortByLabel "figure" -}}
                {{ label "figure" . }}: {{ if eq (label "unit" .) "seconds" }}{{ value . | humanizeDuration }}
                {{- else if eq (label "unit" .) "bytes" }}{{ value . | humanize }}B{{ else }}{{ value . | printf "%.0f" }}{{ end }}
              {{- println }}{{ end -}}
              Do: {{ label "first_step" . }}
            {{ else }}For the diagnosis, see the status page or run evenkeel check.
            {{ end }}Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
          problem_url: |-
            {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
            {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
            {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
              {{ label "problem_url" . }}{{ end }}
          summary: |-
            {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
            {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
            {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
              {{ label "summary" . }}
            {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
    - alert: KafkaClusterUnreachable
      expr: |-
        evenkeel:alerts{alert="KafkaClusterUnreachable"} unless on (kafka_cluster, cluster) (
          (kafka_cluster_reachable == 1 or kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"} unless on (kafka_cluster) ALERTS{alert="KafkaClusterUnreachable"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaClusterUnreachable"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaClusterUnreachable" }}
        <<: *diagnosis1
    - alert: ZooKeeperQuorumLost
      expr: |-
        evenkeel:alerts{alert="ZooKeeperQuorumLost"} unless on (kafka_cluster, cluster) (
          (zk_ensemble_has_quorum == 1 or kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"} unless on (kafka_cluster) ALERTS{alert="ZooKeeperQuorumLost"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="ZooKeeperQuorumLost"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "ZooKeeperQuorumLost" }}
        <<: *diagnosis1
    - alert: KafkaStatusUnknown
      expr: |-
        evenkeel:alerts{alert="KafkaStatusUnknown"} unless on (kafka_cluster, cluster) (
          (min by (kafka_cluster, cluster, instance) (evenkeel_collector_success{collector=~"isr|brokers"}) == 1 or kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"} unless on (kafka_cluster) ALERTS{alert="KafkaStatusUnknown"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaStatusUnknown"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaStatusUnknown" }}
        <<: *diagnosis1
    - alert: KafkaOfflinePartitions
      expr: evenkeel:alerts{alert="KafkaOfflinePartitions"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaOfflinePartitions" }}
        <<: *diagnosis1
    - alert: KafkaUnderMinISR
      expr: evenkeel:alerts{alert="KafkaUnderMinISR"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaUnderMinISR" }}
        <<: *diagnosis1
    - alert: KafkaNoController
      expr: |-
        evenkeel:alerts{alert="KafkaNoController"} unless on (kafka_cluster, cluster) (
          (kafka_quorum_leader_id >= 0 or kafka_problem_start_timestamp_seconds{alert="KafkaNoController"} unless on (kafka_cluster) ALERTS{alert="KafkaNoController"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaNoController"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaNoController" }}
        <<: *diagnosis1
    - alert: KafkaMetadataOutdated
      expr: evenkeel:alerts{alert="KafkaMetadataOutdated"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaMetadataOutdated" }}
        <<: *diagnosis1
    - alert: KafkaUncleanElection
      expr: evenkeel:alerts{alert="KafkaUncleanElection"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaUncleanElection" }}
        <<: *diagnosis1
    - alert: KafkaManyBrokersDown
      expr: |-
        evenkeel:alerts{alert="KafkaManyBrokersDown"} unless on (kafka_cluster, cluster) (
          (kafka_broker_up == 1 and on (kafka_cluster, cluster, broker) kafka_broker_up == 0 or kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"} unless on (kafka_cluster) ALERTS{alert="KafkaManyBrokersDown"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaManyBrokersDown"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaManyBrokersDown" }}
        <<: *diagnosis1
    - alert: ZooKeeperMultipleLeaders
      expr: evenkeel:alerts{alert="ZooKeeperMultipleLeaders"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "ZooKeeperMultipleLeaders" }}
        <<: *diagnosis1
    - alert: KafkaNewFailure
      expr: evenkeel:alerts{alert="KafkaNewFailure"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaNewFailure" }}
        <<: *diagnosis1
    - alert: KafkaClusterReplaced
      expr: evenkeel:alerts{alert="KafkaClusterReplaced"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaClusterReplaced" }}
        <<: *diagnosis1
    - alert: KafkaBrokerDown
      expr: evenkeel:alerts{alert="KafkaBrokerDown"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerDown" }}
        <<: *diagnosis1
    - alert: KafkaBrokerUnreachable
      expr: |-
        evenkeel:alerts{alert="KafkaBrokerUnreachable"} unless on (kafka_cluster, cluster, broker) (
          (kafka_broker_up == 1 or kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"} unless on (kafka_cluster, broker) ALERTS{alert="KafkaBrokerUnreachable"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster, broker) kafka_alert_firing{alert="KafkaBrokerUnreachable"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      annotations:
        action: Call us.
        description: 'Down: {{ $labels.broker }}'
        note: ""
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerUnreachable" }}
        <<: &diagnosis2
          problem_url: |-
            {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
            {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
            {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
              {{ label "problem_url" . }}{{ end }}
          summary: |-
            {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
            {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
            {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
              {{ label "summary" . }}
            {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
    - alert: KafkaBrokerAcceptsNothing
      expr: evenkeel:alerts{alert="KafkaBrokerAcceptsNothing"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerAcceptsNothing" }}
        <<: *diagnosis1
  - name: "evenkeel-2"
    rules:
    - alert: KafkaBrokerNotReady
      expr: evenkeel:alerts{alert="KafkaBrokerNotReady"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerNotReady" }}
        <<: *diagnosis1
    - alert: KafkaLogDirOffline
      expr: evenkeel:alerts{alert="KafkaLogDirOffline"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaLogDirOffline" }}
        <<: *diagnosis1
    - alert: KafkaDiskFilling
      expr: evenkeel:alerts{alert="KafkaDiskFilling"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaDiskFilling" }}
        <<: *diagnosis1
    - alert: KafkaUnderReplicated
      expr: evenkeel:alerts{alert="KafkaUnderReplicated"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaUnderReplicated" }}
        <<: *diagnosis1
    - alert: KafkaBrokerSlow
      expr: evenkeel:alerts{alert="KafkaBrokerSlow"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerSlow" }}
        <<: *diagnosis1
    - alert: KafkaWritesSlow
      expr: evenkeel:alerts{alert="KafkaWritesSlow"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaWritesSlow" }}
        <<: *diagnosis1
    - alert: KafkaISRFlapping
      expr: evenkeel:alerts{alert="KafkaISRFlapping"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaISRFlapping" }}
        <<: *diagnosis1
    - alert: KafkaBrokerFlapping
      expr: evenkeel:alerts{alert="KafkaBrokerFlapping"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerFlapping" }}
        <<: *diagnosis1
    - alert: KafkaControllerFlapping
      expr: evenkeel:alerts{alert="KafkaControllerFlapping"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaControllerFlapping" }}
        <<: *diagnosis1
    - alert: KafkaLeadershipImbalanced
      expr: evenkeel:alerts{alert="KafkaLeadershipImbalanced"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaLeadershipImbalanced" }}
        <<: *diagnosis1
    - alert: KafkaQuorumAtRisk
      expr: evenkeel:alerts{alert="KafkaQuorumAtRisk"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaQuorumAtRisk" }}
        <<: *diagnosis1
    - alert: ZooKeeperQuorumAtRisk
      expr: |-
        evenkeel:alerts{alert="ZooKeeperQuorumAtRisk"} unless on (kafka_cluster, cluster) (
          (zk_ensemble_serving_voters > floor(zk_ensemble_voters / 2) + 1 or kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"} unless on (kafka_cluster) ALERTS{alert="ZooKeeperQuorumAtRisk"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="ZooKeeperQuorumAtRisk"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "ZooKeeperQuorumAtRisk" }}
        <<: *diagnosis1
    - alert: KafkaCertificateExpiring
      expr: evenkeel:alerts{alert="KafkaCertificateExpiring"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaCertificateExpiring" }}
        <<: *diagnosis1
    - alert: ZooKeeperSlow
      expr: evenkeel:alerts{alert="ZooKeeperSlow"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "ZooKeeperSlow" }}
        <<: *diagnosis1
    - alert: KafkaMigrationStalled
      expr: evenkeel:alerts{alert="KafkaMigrationStalled"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaMigrationStalled" }}
        <<: *diagnosis1
    - alert: KafkaConsumerGroupLostMessages
      expr: evenkeel:alerts{alert="KafkaConsumerGroupLostMessages"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaConsumerGroupLostMessages" }}
        <<: *diagnosis1
    - alert: KafkaConsumerGroupWillLoseMessages
      expr: evenkeel:alerts{alert="KafkaConsumerGroupWillLoseMessages"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaConsumerGroupWillLoseMessages" }}
        <<: *diagnosis1
    - alert: KafkaConsumerGroupLagging
      expr: evenkeel:alerts{alert="KafkaConsumerGroupLagging"}
      keep_firing_for: 5m
      annotations:
        note: late
        runbook_url: https://wiki.example.org/{{ "KafkaConsumerGroupLagging" }}
        <<: *diagnosis1
    - alert: KafkaGroupMembersMissing
      expr: evenkeel:alerts{alert="KafkaGroupMembersMissing"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaGroupMembersMissing" }}
        <<: *diagnosis1
    - alert: KafkaTopicSilent
      expr: evenkeel:alerts{alert="KafkaTopicSilent"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaTopicSilent" }}
        <<: *diagnosis1
  - name: "evenkeel-3"
    rules:
    - alert: KafkaTopicUnexpectedMessages
      expr: evenkeel:alerts{alert="KafkaTopicUnexpectedMessages"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaTopicUnexpectedMessages" }}
        <<: *diagnosis1
    - alert: KafkaBrokerLossRisk
      expr: evenkeel:alerts{alert="KafkaBrokerLossRisk"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaBrokerLossRisk" }}
        <<: *diagnosis1
    - alert: KafkaRackLossRisk
      expr: evenkeel:alerts{alert="KafkaRackLossRisk"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaRackLossRisk" }}
        <<: *diagnosis1
    - alert: KafkaUncleanElectionRisk
      expr: evenkeel:alerts{alert="KafkaUncleanElectionRisk"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaUncleanElectionRisk" }}
        <<: *diagnosis1
    - alert: KafkaLeftoverThrottleRisk
      expr: evenkeel:alerts{alert="KafkaLeftoverThrottleRisk"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaLeftoverThrottleRisk" }}
        <<: *diagnosis1
    - alert: KafkaStalledReassignmentRisk
      expr: evenkeel:alerts{alert="KafkaStalledReassignmentRisk"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaStalledReassignmentRisk" }}
        <<: *diagnosis1
    - alert: KafkaHangingTransactionRisk
      expr: evenkeel:alerts{alert="KafkaHangingTransactionRisk"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaHangingTransactionRisk" }}
        <<: *diagnosis1
    - alert: KafkaInternalTopicRisk
      expr: evenkeel:alerts{alert="KafkaInternalTopicRisk"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "KafkaInternalTopicRisk" }}
        <<: *diagnosis1
    - alert: EvenkeelElectionFailed
      expr: evenkeel:alerts{alert="EvenkeelElectionFailed"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "EvenkeelElectionFailed" }}
        <<: *diagnosis1
    - alert: EvenkeelCollectorFailing
      expr: |-
        evenkeel:alerts{alert="EvenkeelCollectorFailing"} unless on (kafka_cluster, cluster, collector) (
          (evenkeel_collector_success == 1 unless on (kafka_cluster, cluster) evenkeel_shards or kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"} unless on (kafka_cluster, collector) ALERTS{alert="EvenkeelCollectorFailing"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster, collector) kafka_alert_firing{alert="EvenkeelCollectorFailing"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "EvenkeelCollectorFailing" }}
        <<: *diagnosis1
    - alert: EvenkeelDegraded
      expr: evenkeel:alerts{alert="EvenkeelDegraded"}
      keep_firing_for: 5m
      annotations:
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "EvenkeelDegraded" }}
        <<: *diagnosis1
    - expr: |-
        # An instance is expected for a day after it was last seen, and while its target is down,
        evenkeel_poll_failures_total
        or (
          last_over_time(evenkeel_poll_failures_total[1d])
          or last_over_time(evenkeel_cluster_known{kafka_cluster="default"}[1d]) == 1
          or last_over_time(evenkeel:instances_expected[1h]) and on (job, instance, pod, cluster) up == 0
        )
          # unless it is running without the cluster, or now has a cluster label,
          unless on (job, instance, cluster) (evenkeel_build_info or group by (job, instance) (evenkeel_build_info))
          unless on (job, instance, kafka_cluster, cluster) (
            # or the cluster's ID is monitored, and has not had two names for over 15 minutes,
            last_over_time(evenkeel_cluster_known[1d]) and on (kafka_cluster_id) evenkeel_cluster_known
            unless on (kafka_cluster_id) count_over_time(
              (count by (kafka_cluster_id) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)[25h:1m]
            ) > 15
            # or only others have reached the cluster.
            or max by (job, instance, kafka_cluster, cluster) (last_over_time(evenkeel_cluster_known[1d])) == 0
              and on (kafka_cluster, cluster) last_over_time(evenkeel_cluster_known[1d]) == 1
          )
      record: evenkeel:instances_expected
    - alert: EvenkeelAbsent
      expr: |-
        group without (instance, pod, node, topology_kubernetes_io_zone, pod_template_hash, pod_template_generation, controller_revision_hash, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, evenkeel_service, evenkeel_shard, evenkeel_replica, address) (
          # Nobody polls the cluster, polls keep failing, or a shard is gone.
          evenkeel:instances_expected{kafka_cluster_id=""} unless on (kafka_cluster, cluster) (
            time() - evenkeel_poll_timestamp_seconds <= 120 unless increase(evenkeel_poll_failures_total[10m]) > 4
            unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, shard) (evenkeel_shard_info)) < max by (kafka_cluster, cluster) (evenkeel_shards)
          )
          # One of several unnamed clusters is gone. A new instance may not have learned its ID yet.
          or evenkeel:instances_expected{kafka_cluster_id!=""} and on (kafka_cluster, cluster) evenkeel_cluster_known
            unless on (kafka_cluster_id) evenkeel_cluster_known unless on (address) evenkeel_cluster_known == 0
        ) or on () absent(evenkeel:instances_expected)
      for: 5m
      keep_firing_for: 5m
      labels:
        component: evenkeel
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: Prometheus has no current metrics from evenkeel or one of its shards.
          Other alerts cannot fire.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "EvenkeelAbsent" }}
        <<: &diagnosis3
          summary: '{{ if $labels.kafka_cluster }}Cluster {{ $labels.kafka_cluster }} is{{ else
            }}Kafka clusters are{{ end }} not being monitored{{ with $labels.cluster }} ({{
            . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, last_over_time(evenkeel_cluster_known{kafka_cluster_id=%q}[1d]))`
            . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}'
    - alert: EvenkeelAbsent
      expr: |-
        group without (instance, pod, node, topology_kubernetes_io_zone, pod_template_hash, pod_template_generation, controller_revision_hash, statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart, evenkeel_service, evenkeel_shard, evenkeel_replica) (
          # The number of alerts is not stored, or not all alerts are.
          time() - evenkeel_poll_timestamp_seconds <= 120 unless kafka_alerts
          or kafka_alerts > 0 unless on (instance, kafka_cluster, cluster)
            count by (instance, kafka_cluster, cluster) (kafka_alert_firing) >= sum by (instance, kafka_cluster, cluster) (kafka_alerts)
          # The result of the recording rule is not stored.
          or kafka_alerts and on (kafka_cluster, cluster) (
            kafka_alert_firing and kafka_alert_firing offset 3m
            unless on (alert, cluster, kafka_cluster, kafka_cluster_id, broker, consumergroup, topic, zk_server, collector, failure) evenkeel:alerts
          )
        )
      for: 5m
      keep_firing_for: 5m
      labels:
        component: evenkeel
        dropped: alerts
        namespace: kafka
        severity: critical
        team: streaming
      annotations:
        description: A series limit or an allow-list drops the series of alerts. Other alerts
          cannot fire.
        "note": "it's ours:\n ask us\n"
        runbook_url: https://wiki.example.org/{{ "EvenkeelAbsent" }}
        <<: *diagnosis3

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
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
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
      metricRelabelings:
      - action: replace
        regex: kafka_alert_firing;(.+)
        sourceLabels:
        - __name__
        - exported_namespace
        targetLabel: namespace
      - action: replace
        regex: kafka_alert_firing()
        sourceLabels:
        - __name__
        targetLabel: exported_namespace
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
    app.kubernetes.io/version: 0.12.0
    c: d
    helm.sh/chart: evenkeel-0.12.0
    team: streaming
  annotations:
    a: b
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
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
      args: ["check"]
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
      emptyDir: {}
    - configMap:
        name: krb5
      name: krb5

