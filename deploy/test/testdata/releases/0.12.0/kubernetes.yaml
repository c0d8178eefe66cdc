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
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel-state
  namespace: monitoring
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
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
    type: Recreate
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
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: EVENKEEL_WEB_EXTERNAL_URL
          value: http://evenkeel.$(POD_NAMESPACE).svc:9308
        image: registry.example.org/evenkeel:0.12.0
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
        fsGroup: 65532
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
      - name: state
        persistentVolumeClaim:
          claimName: evenkeel-state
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
  - name: evenkeel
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
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaMetadataLost"}
      keep_firing_for: 5m
    - alert: KafkaClusterUnreachable
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        evenkeel:alerts{alert="KafkaClusterUnreachable"} unless on (kafka_cluster, cluster) (
          (kafka_cluster_reachable == 1 or kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"} unless on (kafka_cluster) ALERTS{alert="KafkaClusterUnreachable"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaClusterUnreachable"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
    - alert: ZooKeeperQuorumLost
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        evenkeel:alerts{alert="ZooKeeperQuorumLost"} unless on (kafka_cluster, cluster) (
          (zk_ensemble_has_quorum == 1 or kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"} unless on (kafka_cluster) ALERTS{alert="ZooKeeperQuorumLost"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="ZooKeeperQuorumLost"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
    - alert: KafkaStatusUnknown
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        evenkeel:alerts{alert="KafkaStatusUnknown"} unless on (kafka_cluster, cluster) (
          (min by (kafka_cluster, cluster, instance) (evenkeel_collector_success{collector=~"isr|brokers"}) == 1 or kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"} unless on (kafka_cluster) ALERTS{alert="KafkaStatusUnknown"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaStatusUnknown"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
    - alert: KafkaOfflinePartitions
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaOfflinePartitions"}
      keep_firing_for: 5m
    - alert: KafkaUnderMinISR
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaUnderMinISR"}
      keep_firing_for: 5m
    - alert: KafkaNoController
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        evenkeel:alerts{alert="KafkaNoController"} unless on (kafka_cluster, cluster) (
          (kafka_quorum_leader_id >= 0 or kafka_problem_start_timestamp_seconds{alert="KafkaNoController"} unless on (kafka_cluster) ALERTS{alert="KafkaNoController"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaNoController"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
    - alert: KafkaMetadataOutdated
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaMetadataOutdated"}
      keep_firing_for: 5m
    - alert: KafkaUncleanElection
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaUncleanElection"}
      keep_firing_for: 5m
    - alert: KafkaManyBrokersDown
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        evenkeel:alerts{alert="KafkaManyBrokersDown"} unless on (kafka_cluster, cluster) (
          (kafka_broker_up == 1 and on (kafka_cluster, cluster, broker) kafka_broker_up == 0 or kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"} unless on (kafka_cluster) ALERTS{alert="KafkaManyBrokersDown"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaManyBrokersDown"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
    - alert: ZooKeeperMultipleLeaders
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="ZooKeeperMultipleLeaders"}
      keep_firing_for: 5m
    - alert: KafkaNewFailure
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaNewFailure"}
      keep_firing_for: 5m
    - alert: KafkaClusterReplaced
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaClusterReplaced"}
      keep_firing_for: 5m
    - alert: KafkaBrokerDown
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaBrokerDown"}
      keep_firing_for: 5m
    - alert: KafkaBrokerUnreachable
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        evenkeel:alerts{alert="KafkaBrokerUnreachable"} unless on (kafka_cluster, cluster, broker) (
          (kafka_broker_up == 1 or kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"} unless on (kafka_cluster, broker) ALERTS{alert="KafkaBrokerUnreachable"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster, broker) kafka_alert_firing{alert="KafkaBrokerUnreachable"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
    - alert: KafkaBrokerAcceptsNothing
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaBrokerAcceptsNothing"}
      keep_firing_for: 5m
  - name: evenkeel-2
    rules:
    - alert: KafkaBrokerNotReady
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaBrokerNotReady"}
      keep_firing_for: 5m
    - alert: KafkaLogDirOffline
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaLogDirOffline"}
      keep_firing_for: 5m
    - alert: KafkaDiskFilling
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaDiskFilling"}
      keep_firing_for: 5m
    - alert: KafkaUnderReplicated
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaUnderReplicated"}
      keep_firing_for: 5m
    - alert: KafkaBrokerSlow
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaBrokerSlow"}
      keep_firing_for: 5m
    - alert: KafkaWritesSlow
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaWritesSlow"}
      keep_firing_for: 5m
    - alert: KafkaISRFlapping
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaISRFlapping"}
      keep_firing_for: 5m
    - alert: KafkaBrokerFlapping
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaBrokerFlapping"}
      keep_firing_for: 5m
    - alert: KafkaControllerFlapping
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaControllerFlapping"}
      keep_firing_for: 5m
    - alert: KafkaLeadershipImbalanced
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaLeadershipImbalanced"}
      keep_firing_for: 5m
    - alert: KafkaQuorumAtRisk
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaQuorumAtRisk"}
      keep_firing_for: 5m
    - alert: ZooKeeperQuorumAtRisk
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        evenkeel:alerts{alert="ZooKeeperQuorumAtRisk"} unless on (kafka_cluster, cluster) (
          (zk_ensemble_serving_voters > floor(zk_ensemble_voters / 2) + 1 or kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"} unless on (kafka_cluster) ALERTS{alert="ZooKeeperQuorumAtRisk"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="ZooKeeperQuorumAtRisk"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
    - alert: KafkaCertificateExpiring
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaCertificateExpiring"}
      keep_firing_for: 5m
    - alert: ZooKeeperSlow
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="ZooKeeperSlow"}
      keep_firing_for: 5m
    - alert: KafkaMigrationStalled
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaMigrationStalled"}
      keep_firing_for: 5m
    - alert: KafkaConsumerGroupLostMessages
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaConsumerGroupLostMessages"}
      keep_firing_for: 5m
    - alert: KafkaConsumerGroupWillLoseMessages
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaConsumerGroupWillLoseMessages"}
      keep_firing_for: 5m
    - alert: KafkaConsumerGroupLagging
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaConsumerGroupLagging"}
      keep_firing_for: 5m
    - alert: KafkaGroupMembersMissing
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaGroupMembersMissing"}
      keep_firing_for: 5m
    - alert: KafkaTopicSilent
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaTopicSilent"}
      keep_firing_for: 5m
  - name: evenkeel-3
    rules:
    - alert: KafkaTopicUnexpectedMessages
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaTopicUnexpectedMessages"}
      keep_firing_for: 5m
    - alert: KafkaBrokerLossRisk
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaBrokerLossRisk"}
      keep_firing_for: 5m
    - alert: KafkaRackLossRisk
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaRackLossRisk"}
      keep_firing_for: 5m
    - alert: KafkaUncleanElectionRisk
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaUncleanElectionRisk"}
      keep_firing_for: 5m
    - alert: KafkaLeftoverThrottleRisk
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaLeftoverThrottleRisk"}
      keep_firing_for: 5m
    - alert: KafkaStalledReassignmentRisk
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaStalledReassignmentRisk"}
      keep_firing_for: 5m
    - alert: KafkaHangingTransactionRisk
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaHangingTransactionRisk"}
      keep_firing_for: 5m
    - alert: KafkaInternalTopicRisk
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="KafkaInternalTopicRisk"}
      keep_firing_for: 5m
    - alert: EvenkeelElectionFailed
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="EvenkeelElectionFailed"}
      keep_firing_for: 5m
    - alert: EvenkeelCollectorFailing
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        evenkeel:alerts{alert="EvenkeelCollectorFailing"} unless on (kafka_cluster, cluster, collector) (
          (evenkeel_collector_success == 1 unless on (kafka_cluster, cluster) evenkeel_shards or kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"} unless on (kafka_cluster, collector) ALERTS{alert="EvenkeelCollectorFailing"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster, collector) kafka_alert_firing{alert="EvenkeelCollectorFailing"}
          unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        )
      keep_firing_for: 5m
    - alert: EvenkeelDegraded
      annotations:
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
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) kafka_alert_firing{%[1]s} == %f" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[2h:30s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: evenkeel:alerts{alert="EvenkeelDegraded"}
      keep_firing_for: 5m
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
      annotations:
        description: Prometheus has no current metrics from evenkeel or one of its
          shards. Other alerts cannot fire.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
        summary: '{{ if $labels.kafka_cluster }}Cluster {{ $labels.kafka_cluster }}
          is{{ else }}Kafka clusters are{{ end }} not being monitored{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf
          `topk(1, last_over_time(evenkeel_cluster_known{kafka_cluster_id=%q}[1d]))`
          . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}'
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
      for: 2m
      keep_firing_for: 5m
      labels:
        component: evenkeel
        severity: critical
    - alert: EvenkeelAbsent
      annotations:
        description: A series limit or an allow-list drops the series of alerts. Other
          alerts cannot fire.
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
        summary: '{{ if $labels.kafka_cluster }}Cluster {{ $labels.kafka_cluster }}
          is{{ else }}Kafka clusters are{{ end }} not being monitored{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf
          `topk(1, last_over_time(evenkeel_cluster_known{kafka_cluster_id=%q}[1d]))`
          . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}'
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
      for: 2m
      keep_firing_for: 5m
      labels:
        component: evenkeel
        dropped: alerts
        severity: critical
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
