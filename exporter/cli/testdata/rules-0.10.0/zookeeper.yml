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
- name: evenkeel-zookeeper
  rules:
  - alert: ZooKeeperQuorumLost
    expr: |-
      label_replace(max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"}), "__name__", "ZooKeeperQuorumLost", "", "")
      <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"})) - 1 * 60 # delay
      # Do not fire if another instance sees no problem, provided that the cluster's name is unique.
      unless on (kafka_cluster, cluster) (
        zk_ensemble_has_quorum == 1
        unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"}
        unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
      )
    keep_firing_for: 5m
    labels:
      component: zookeeper
      severity: critical
    annotations:
      description: |-
        {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumLost",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query -}}
        {{ .Labels.explanation }}
        Do: {{ .Labels.first_step }}
        {{ else }}Kafka cannot elect leaders or change topics, and brokers drop out of the cluster when their ZooKeeper sessions expire. {{ end -}}
        Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
      summary: |-
        The ZooKeeper ensemble for cluster {{ $labels.kafka_cluster }} has no quorum
        {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
      <<: &diagnosis1
        action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query }}{{ label "action" . }}{{ end }}'
        as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
        effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query }}{{ label "effects" . }}{{ end }}'
        problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query }}{{ label "problem" . }}{{ end }}'
        problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query }}{{ label "problem_url" . }}{{ end }}'
        reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query }}{{ label "reason" . }}{{ end }}'
        runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
  - alert: ZooKeeperMultipleLeaders
    expr: |-
      label_replace(min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"}), "__name__", "ZooKeeperMultipleLeaders", "", "")
      <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"})) - 1 * 60 # delay
    keep_firing_for: 5m
    labels:
      component: zookeeper
      severity: critical
    annotations:
      description: |-
        {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperMultipleLeaders",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query -}}
        {{ .Labels.explanation }}
        Do: {{ .Labels.first_step }}
        {{ else }}The ZooKeeper servers configured for cluster {{ $labels.kafka_cluster }} belong to different ensembles with different data. {{ end -}}
        Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
      summary: |-
        The ZooKeeper ensemble for cluster {{ $labels.kafka_cluster }} has multiple leaders
        {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
      <<: *diagnosis1
  - alert: ZooKeeperQuorumAtRisk
    expr: |-
      label_replace(max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"}), "__name__", "ZooKeeperQuorumAtRisk", "", "")
      <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"})) - 5 * 60 # delay
      # Do not fire if another instance sees no problem, provided that the cluster's name is unique.
      unless on (kafka_cluster, cluster) (
        zk_ensemble_serving_voters > floor(zk_ensemble_voters / 2) + 1
        unless on (instance, kafka_cluster, cluster) kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"}
        unless on (kafka_cluster, cluster) count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1
      )
    keep_firing_for: 5m
    labels:
      component: zookeeper
      severity: warning
    annotations:
      description: |-
        {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperQuorumAtRisk",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") | query -}}
        {{ .Labels.explanation }}
        Do: {{ .Labels.first_step }}
        {{ else }}If another ZooKeeper server fails, the ensemble for cluster {{ $labels.kafka_cluster }} will lose its quorum. {{ end -}}
        Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
      summary: |-
        The ZooKeeper ensemble for cluster {{ $labels.kafka_cluster }} cannot tolerate another failure
        {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
      <<: *diagnosis1
  - alert: ZooKeeperSlow
    expr: |-
      label_replace(min by (kafka_cluster, cluster, zk_server, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"}), "__name__", "ZooKeeperSlow", "", "")
      <= max by (kafka_cluster, cluster, zk_server, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"})) - 5 * 60 # delay
    keep_firing_for: 5m
    labels:
      component: zookeeper
      severity: warning
    annotations:
      description: |-
        {{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert="ZooKeeperSlow",kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q,first_step!=""})` $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query -}}
        {{ .Labels.explanation }}
        Do: {{ .Labels.first_step }}
        {{ else }}ZooKeeper server {{ $labels.zk_server }} in cluster {{ $labels.kafka_cluster }} has a slow disk or a persistent request backlog. {{ end -}}
        Since {{ $value | humanizeTimestamp | printf "%.19s UTC" }}.
      summary: |-
        ZooKeeper server {{ $labels.zk_server }} in cluster {{ $labels.kafka_cluster }} is slow
        {{- with $labels.cluster }} ({{ . }}){{ end }}{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, evenkeel_cluster_known{kafka_cluster_id=%q})` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}
      <<: &diagnosis2
        action: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "action" . }}{{ end }}'
        as_of: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ value . | humanizeTimestamp | printf "%.19s UTC" }}{{ end }}'
        effects: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "effects" . }}{{ end }}'
        problem: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "problem" . }}{{ end }}'
        problem_url: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "problem_url" . }}{{ end }}'
        reason: '{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ label "reason" . }}{{ end }}'
        runbook_url: '{{ $url := printf "https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/%s.md" (or $labels.__name__ $labels.alertname "") }}{{ range printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,kafka_cluster=%q,cluster=%q,kafka_cluster_id=%q,zk_server=%q})` (or $labels.__name__ $labels.alertname "") $labels.kafka_cluster (or $labels.cluster "") (or $labels.kafka_cluster_id "") (or $labels.zk_server "") | query }}{{ $url = or (label "runbook_url" .) $url }}{{ end }}{{ $url }}'
