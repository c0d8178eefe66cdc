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
        image: registry.example.org/evenkeel:0.11.0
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
        (
          # The cluster is absent, or the shard that may have the group or topic.
          ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} and on (kafka_cluster, cluster, kafka_cluster_id) ALERTS{alertname="EvenkeelAbsent"}
          or ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} and on (kafka_cluster, cluster) ALERTS{alertname="EvenkeelAbsent",kafka_cluster_id=""}
        )
        unless on (kafka_cluster, cluster, kafka_cluster_id) evenkeel_tracking_start_timestamp_seconds{shard=""}
        unless on (kafka_cluster, cluster, kafka_cluster_id, consumergroup, topic) evenkeel_tracking_start_timestamp_seconds{shard="0"}
        # One replica fires the alert, and a new one is waiting for its delay.
        or ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} and on (alert, cluster, kafka_cluster, kafka_cluster_id, broker, consumergroup, topic, zk_server, collector, failure) kafka_alert_firing
          and on (alert, cluster, kafka_cluster, kafka_cluster_id, broker, consumergroup, topic, zk_server, collector, failure) (kafka_problem_start_timestamp_seconds unless on (instance, alert, cluster, kafka_cluster, kafka_cluster_id, broker, consumergroup, topic, zk_server, collector, failure) kafka_alert_firing)
        or (
          # The problem is waiting for its delay again.
          ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} and on (alert, cluster, kafka_cluster, kafka_cluster_id, broker, consumergroup, topic, zk_server, collector, failure) kafka_problem_start_timestamp_seconds
          # A later failure has become a part of the alert that it stood for.
          or ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} and on (kafka_cluster, cluster, failure) (
            label_replace(ALERTS_FOR_STATE{alertname="KafkaNewFailure"}, "alert", "$1", "failure", "([A-Za-z]+):.*") and on (kafka_cluster, cluster, alert) kafka_problem_start_timestamp_seconds
          )
          # The cluster or the group cannot be read.
          or ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} and on (kafka_cluster, cluster, kafka_cluster_id) kafka_problem_start_timestamp_seconds{alert=~"KafkaClusterUnreachable|ZooKeeperQuorumLost|KafkaStatusUnknown|KafkaNoController"}
          or ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} and on (kafka_cluster, cluster) (kafka_problem_start_timestamp_seconds{alert=~"KafkaClusterUnreachable|ZooKeeperQuorumLost|KafkaStatusUnknown|KafkaNoController"} and on (instance, kafka_cluster, cluster) evenkeel_cluster_known == 0)
          or ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} and on (kafka_cluster, cluster, component) label_replace(evenkeel_collector_success{collector="lag"} == 0, "component", "consumers", "", "")
            unless on (kafka_cluster, cluster, consumergroup) kafka_consumergroup_status{status!="unknown"} == 1
          # A group that stopped long ago looks unused.
          or ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} and on (kafka_cluster, cluster, consumergroup) kafka_consumergroup_lag_ignored{reason=~"unused|undecided"}
            unless ALERTS_FOR_STATE{alertname="KafkaConsumerGroupLostMessages"}
        )
        # These cases do not apply if an instance was already tracking the alerts when this one fired.
        unless ALERTS_FOR_STATE{alert!="",failure!~"test-.*"} >= on (kafka_cluster, cluster, kafka_cluster_id) group_left ()
          max by (kafka_cluster, cluster, kafka_cluster_id) (min by (kafka_cluster, cluster, kafka_cluster_id, shard) (evenkeel_tracking_start_timestamp_seconds))
      record: evenkeel:alerts_unconfirmed
    - alert: KafkaMetadataLost
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaMetadataLost"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaMetadataLost"}
      keep_firing_for: 5m
    - alert: KafkaClusterUnreachable
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        min without (instance, pod) (kafka_alert_firing{alert="KafkaClusterUnreachable"})
        unless on (kafka_cluster, cluster) (
          (kafka_cluster_reachable == 1 or kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaClusterUnreachable"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        ) or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaClusterUnreachable"}
      keep_firing_for: 5m
    - alert: ZooKeeperQuorumLost
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        min without (instance, pod) (kafka_alert_firing{alert="ZooKeeperQuorumLost"})
        unless on (kafka_cluster, cluster) (
          (zk_ensemble_has_quorum == 1 or kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="ZooKeeperQuorumLost"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        ) or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="ZooKeeperQuorumLost"}
      keep_firing_for: 5m
    - alert: KafkaStatusUnknown
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        min without (instance, pod) (kafka_alert_firing{alert="KafkaStatusUnknown"})
        unless on (kafka_cluster, cluster) (
          (min by (kafka_cluster, cluster, instance) (evenkeel_collector_success{collector=~"isr|brokers"}) == 1 or kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaStatusUnknown"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        ) or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaStatusUnknown"}
      keep_firing_for: 5m
    - alert: KafkaOfflinePartitions
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaOfflinePartitions"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaOfflinePartitions"}
      keep_firing_for: 5m
    - alert: KafkaUnderMinISR
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaUnderMinISR"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaUnderMinISR"}
      keep_firing_for: 5m
    - alert: KafkaNoController
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        min without (instance, pod) (kafka_alert_firing{alert="KafkaNoController"})
        unless on (kafka_cluster, cluster) (
          (kafka_quorum_leader_id >= 0 or kafka_problem_start_timestamp_seconds{alert="KafkaNoController"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaNoController"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        ) or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaNoController"}
      keep_firing_for: 5m
    - alert: KafkaMetadataOutdated
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaMetadataOutdated"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaMetadataOutdated"}
      keep_firing_for: 5m
    - alert: KafkaUncleanElection
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaUncleanElection"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaUncleanElection"}
      keep_firing_for: 5m
    - alert: KafkaManyBrokersDown
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        min without (instance, pod) (kafka_alert_firing{alert="KafkaManyBrokersDown"})
        unless on (kafka_cluster, cluster) (
          (kafka_broker_up == 1 and on (kafka_cluster, cluster, broker) kafka_broker_up == 0 or kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="KafkaManyBrokersDown"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        ) or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaManyBrokersDown"}
      keep_firing_for: 5m
    - alert: ZooKeeperMultipleLeaders
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="ZooKeeperMultipleLeaders"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="ZooKeeperMultipleLeaders"}
      keep_firing_for: 5m
    - alert: KafkaNewFailure
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaNewFailure"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaNewFailure"}
      keep_firing_for: 5m
    - alert: KafkaClusterReplaced
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaClusterReplaced"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaClusterReplaced"}
      keep_firing_for: 5m
    - alert: KafkaBrokerDown
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaBrokerDown"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure, broker) evenkeel:alerts_unconfirmed{alertname="KafkaBrokerDown"}
      keep_firing_for: 5m
    - alert: KafkaBrokerUnreachable
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        min without (instance, pod) (kafka_alert_firing{alert="KafkaBrokerUnreachable"})
        unless on (kafka_cluster, cluster, broker) (
          (kafka_broker_up == 1 or kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster, broker) kafka_alert_firing{alert="KafkaBrokerUnreachable"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        ) or on (cluster, kafka_cluster, kafka_cluster_id, failure, broker) evenkeel:alerts_unconfirmed{alertname="KafkaBrokerUnreachable"}
      keep_firing_for: 5m
    - alert: KafkaBrokerAcceptsNothing
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaBrokerAcceptsNothing"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure, broker) evenkeel:alerts_unconfirmed{alertname="KafkaBrokerAcceptsNothing"}
      keep_firing_for: 5m
    - alert: KafkaBrokerNotReady
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaBrokerNotReady"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure, broker) evenkeel:alerts_unconfirmed{alertname="KafkaBrokerNotReady"}
      keep_firing_for: 5m
    - alert: KafkaLogDirOffline
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaLogDirOffline"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure, broker) evenkeel:alerts_unconfirmed{alertname="KafkaLogDirOffline"}
      keep_firing_for: 5m
    - alert: KafkaDiskFilling
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaDiskFilling"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure, broker) evenkeel:alerts_unconfirmed{alertname="KafkaDiskFilling"}
      keep_firing_for: 5m
  - name: evenkeel-2
    rules:
    - alert: KafkaUnderReplicated
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaUnderReplicated"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaUnderReplicated"}
      keep_firing_for: 5m
    - alert: KafkaBrokerSlow
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaBrokerSlow"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure, broker) evenkeel:alerts_unconfirmed{alertname="KafkaBrokerSlow"}
      keep_firing_for: 5m
    - alert: KafkaWritesSlow
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaWritesSlow"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaWritesSlow"}
      keep_firing_for: 5m
    - alert: KafkaISRFlapping
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaISRFlapping"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure, broker) evenkeel:alerts_unconfirmed{alertname="KafkaISRFlapping"}
      keep_firing_for: 5m
    - alert: KafkaBrokerFlapping
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaBrokerFlapping"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure, broker) evenkeel:alerts_unconfirmed{alertname="KafkaBrokerFlapping"}
      keep_firing_for: 5m
    - alert: KafkaControllerFlapping
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaControllerFlapping"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaControllerFlapping"}
      keep_firing_for: 5m
    - alert: KafkaLeadershipImbalanced
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaLeadershipImbalanced"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaLeadershipImbalanced"}
      keep_firing_for: 5m
    - alert: KafkaQuorumAtRisk
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaQuorumAtRisk"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaQuorumAtRisk"}
      keep_firing_for: 5m
    - alert: ZooKeeperQuorumAtRisk
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        min without (instance, pod) (kafka_alert_firing{alert="ZooKeeperQuorumAtRisk"})
        unless on (kafka_cluster, cluster) (
          (zk_ensemble_serving_voters > floor(zk_ensemble_voters / 2) + 1 or kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster) kafka_alert_firing{alert="ZooKeeperQuorumAtRisk"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        ) or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="ZooKeeperQuorumAtRisk"}
      keep_firing_for: 5m
    - alert: KafkaCertificateExpiring
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaCertificateExpiring"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaCertificateExpiring"}
      keep_firing_for: 5m
    - alert: ZooKeeperSlow
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="ZooKeeperSlow"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure, zk_server) evenkeel:alerts_unconfirmed{alertname="ZooKeeperSlow"}
      keep_firing_for: 5m
    - alert: KafkaMigrationStalled
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaMigrationStalled"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaMigrationStalled"}
      keep_firing_for: 5m
    - alert: KafkaConsumerGroupLostMessages
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod, kafka_owner) (label_replace(kafka_alert_firing{alert="KafkaConsumerGroupLostMessages"},
        "owner", "$1", "kafka_owner", "(.+)")) or on (cluster, kafka_cluster, kafka_cluster_id,
        failure, consumergroup) evenkeel:alerts_unconfirmed{alertname="KafkaConsumerGroupLostMessages"}
      keep_firing_for: 5m
    - alert: KafkaConsumerGroupWillLoseMessages
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod, kafka_owner) (label_replace(kafka_alert_firing{alert="KafkaConsumerGroupWillLoseMessages"},
        "owner", "$1", "kafka_owner", "(.+)")) or on (cluster, kafka_cluster, kafka_cluster_id,
        failure, consumergroup) evenkeel:alerts_unconfirmed{alertname="KafkaConsumerGroupWillLoseMessages"}
      keep_firing_for: 5m
    - alert: KafkaConsumerGroupLagging
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod, kafka_owner) (label_replace(kafka_alert_firing{alert="KafkaConsumerGroupLagging"},
        "owner", "$1", "kafka_owner", "(.+)")) or on (cluster, kafka_cluster, kafka_cluster_id,
        failure, consumergroup) evenkeel:alerts_unconfirmed{alertname="KafkaConsumerGroupLagging"}
      keep_firing_for: 5m
    - alert: KafkaGroupMembersMissing
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod, kafka_owner) (label_replace(kafka_alert_firing{alert="KafkaGroupMembersMissing"},
        "owner", "$1", "kafka_owner", "(.+)")) or on (cluster, kafka_cluster, kafka_cluster_id,
        failure, consumergroup) evenkeel:alerts_unconfirmed{alertname="KafkaGroupMembersMissing"}
      keep_firing_for: 5m
    - alert: KafkaTopicSilent
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod, kafka_owner) (label_replace(kafka_alert_firing{alert="KafkaTopicSilent"},
        "owner", "$1", "kafka_owner", "(.+)")) or on (cluster, kafka_cluster, kafka_cluster_id,
        failure, topic) evenkeel:alerts_unconfirmed{alertname="KafkaTopicSilent"}
      keep_firing_for: 5m
    - alert: KafkaTopicUnexpectedMessages
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod, kafka_owner) (label_replace(kafka_alert_firing{alert="KafkaTopicUnexpectedMessages"},
        "owner", "$1", "kafka_owner", "(.+)")) or on (cluster, kafka_cluster, kafka_cluster_id,
        failure, topic) evenkeel:alerts_unconfirmed{alertname="KafkaTopicUnexpectedMessages"}
      keep_firing_for: 5m
    - alert: KafkaBrokerLossRisk
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaBrokerLossRisk"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaBrokerLossRisk"}
      keep_firing_for: 5m
    - alert: KafkaRackLossRisk
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaRackLossRisk"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaRackLossRisk"}
      keep_firing_for: 5m
  - name: evenkeel-3
    rules:
    - alert: KafkaUncleanElectionRisk
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaUncleanElectionRisk"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaUncleanElectionRisk"}
      keep_firing_for: 5m
    - alert: KafkaLeftoverThrottleRisk
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaLeftoverThrottleRisk"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaLeftoverThrottleRisk"}
      keep_firing_for: 5m
    - alert: KafkaStalledReassignmentRisk
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaStalledReassignmentRisk"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaStalledReassignmentRisk"}
      keep_firing_for: 5m
    - alert: KafkaHangingTransactionRisk
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaHangingTransactionRisk"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaHangingTransactionRisk"}
      keep_firing_for: 5m
    - alert: KafkaInternalTopicRisk
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="KafkaInternalTopicRisk"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="KafkaInternalTopicRisk"}
      keep_firing_for: 5m
    - alert: EvenkeelElectionFailed
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="EvenkeelElectionFailed"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="EvenkeelElectionFailed"}
      keep_firing_for: 5m
    - alert: EvenkeelCollectorFailing
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: |-
        min without (instance, pod) (kafka_alert_firing{alert="EvenkeelCollectorFailing"})
        unless on (kafka_cluster, cluster, collector) (
          (evenkeel_collector_success == 1 unless on (kafka_cluster, cluster) evenkeel_shards or kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"})
          and on (instance, kafka_cluster) kafka_cluster_health
          unless on (instance, kafka_cluster, collector) kafka_alert_firing{alert="EvenkeelCollectorFailing"}
          unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
        ) or on (cluster, kafka_cluster, kafka_cluster_id, failure, collector) evenkeel:alerts_unconfirmed{alertname="EvenkeelCollectorFailing"}
      keep_firing_for: 5m
    - alert: EvenkeelDegraded
      annotations:
        description: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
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
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "problem_url" . }}{{ end }}
        runbook_url: |-
          {{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" $labels.alert -}}
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_problem_diagnosis_timestamp_seconds{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}
        summary: |-
          {{ $key := "alert!=''" }}{{ range $n, $v := $labels }}{{ if match "^(alert|cluster|kafka_cluster|kafka_cluster_id|broker|consumergroup|topic|zk_server|collector|failure)$" $n }}{{ $key = printf "%s,%s=%q" $key $n $v }}{{ end }}{{ end -}}
          {{ $texts := printf "kafka_alert_info{%s} and on (instance) (kafka_alert_firing{%[1]s} and ignoring (instance, pod) kafka_alert_firing{%[1]s} == %f)" $key $value -}}
          {{ range printf "topk(1, %s or on () max_over_time(timestamp(%[1]s)[5m:10s]))" $texts | query -}}
            {{ label "summary" . }}
          {{- else }}{{ range printf "topk(1, max_over_time(timestamp(last_over_time(kafka_alert_info{%s}[5m]) == 1)[1d:5m]))" $key | query }}{{ label "summary" . }}
          {{- else }}{{ $labels.alert }} in cluster {{ $labels.kafka_cluster }}{{ end }}{{ end }}{{ with $labels.cluster }} ({{ . }}){{ end }}
      expr: min without (instance, pod) (kafka_alert_firing{alert="EvenkeelDegraded"})
        or on (cluster, kafka_cluster, kafka_cluster_id, failure) evenkeel:alerts_unconfirmed{alertname="EvenkeelDegraded"}
      keep_firing_for: 5m
    - alert: EvenkeelAbsent
      annotations:
        description: '{{ with $labels.dropped }}A series limit or an allow-list drops
          {{ . }}.{{ else }}Prometheus has no current metrics from evenkeel or one
          of its shards.{{ end }} Other alerts cannot fire.'
        runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
        summary: '{{ if $labels.kafka_cluster }}Cluster {{ $labels.kafka_cluster }}
          is{{ else }}Kafka clusters are{{ end }} not being monitored{{ with $labels.cluster
          }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf
          `topk(1, last_over_time(evenkeel_cluster_known{kafka_cluster_id=%q}[1d]))`
          . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}'
      expr: |-
        max without (instance, pod) (last_over_time(evenkeel_poll_failures_total[1d])) and on (kafka_cluster, cluster) (
          # Nobody polls the cluster. It is remembered for a day, unless its instance runs without it.
          (
            evenkeel_poll_failures_total
            or last_over_time(evenkeel_poll_failures_total[1d]) unless on (job, instance, cluster) evenkeel_build_info
            # A cluster was renamed if its ID is still monitored, unless it had two names for over 15 minutes.
            unless on (job, instance, kafka_cluster, cluster) (
              last_over_time(evenkeel_cluster_known[1d]) and on (cluster, kafka_cluster_id) evenkeel_cluster_known
              unless on (cluster, kafka_cluster_id) count_over_time(
                (count by (cluster, kafka_cluster_id) (group by (cluster, kafka_cluster_id, kafka_cluster) (evenkeel_cluster_known)) > 1)[1d:1m]
              ) > 15
              # An instance that never reached the cluster does not count beside one that did.
              or last_over_time(evenkeel_cluster_known[1d]) == 0 and on (kafka_cluster, cluster) last_over_time(evenkeel_cluster_known[1d]) == 1
            )
          ) unless on (kafka_cluster, cluster) time() - evenkeel_poll_timestamp_seconds <= 120
          # Polls keep failing, or a shard is gone.
          or min by (kafka_cluster, cluster) (increase(evenkeel_poll_failures_total[10m])) > 4
          or count by (kafka_cluster, cluster) (count by (kafka_cluster, cluster, shard) (evenkeel_shard_info)) < max by (kafka_cluster, cluster) (evenkeel_shards)
        )
        # Alerts were not stored.
        or label_replace(group without (instance, pod) (
          time() - evenkeel_poll_timestamp_seconds <= 120 unless kafka_alerts
        ), "dropped", "kafka_alerts", "", "")
        or label_replace(group without (instance, pod) (
          kafka_alerts > 0 unless on (instance, kafka_cluster, cluster)
          count by (instance, kafka_cluster, cluster) (kafka_alert_firing) >= sum by (instance, kafka_cluster, cluster) (kafka_alerts)
        ), "dropped", "kafka_alert_firing", "", "")
        # One of several clusters with the default name is gone. A new instance may not have learned its ID yet.
        or group without (instance, pod, address) (
            last_over_time(evenkeel_cluster_known{kafka_cluster="default"}[1d]) == 1
            unless on (job, instance, cluster) evenkeel_cluster_known
            unless on (address) evenkeel_cluster_known == 0
          ) unless on (kafka_cluster_id) evenkeel_cluster_known and on (kafka_cluster, cluster) evenkeel_cluster_known
        # After that day, the alert stays while a target of its job is down.
        or on (kafka_cluster, cluster, kafka_cluster_id) group without (alertname, alertstate) (
          ALERTS{alertname="EvenkeelAbsent",kafka_cluster!="",kafka_cluster_id=""} unless on (kafka_cluster, cluster) last_over_time(evenkeel_poll_failures_total[23h])
          or ALERTS{alertname="EvenkeelAbsent",kafka_cluster_id!=""} unless on (kafka_cluster_id) last_over_time(evenkeel_cluster_known[23h])
        ) and on (job, cluster) up == 0
        or on () absent(evenkeel_build_info)
      for: 2m
      keep_firing_for: 5m
      labels:
        component: evenkeel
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
