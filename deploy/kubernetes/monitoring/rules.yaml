apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: evenkeel
  labels: {app.kubernetes.io/name: evenkeel}
spec:
  # Generated with `evenkeel rules` by make update.
  groups:
      - name: evenkeel-absent
        rules:
          - alert: EvenkeelAbsent
            expr: absent(evenkeel_build_info) or time() - max by (kafka_cluster, cluster) (evenkeel_poll_timestamp_seconds or last_over_time(evenkeel_poll_timestamp_seconds[1d]) unless on (job, instance, cluster) evenkeel_build_info) > 120 and on () evenkeel_build_info or group by (kafka_cluster, cluster) (evenkeel_poll_failures_total) unless on (kafka_cluster, cluster) evenkeel_poll_timestamp_seconds or min by (kafka_cluster, cluster) (increase(evenkeel_poll_failures_total[10m])) > 4 or group by (kafka_cluster, cluster, kafka_cluster_id) (last_over_time(evenkeel_cluster_known{kafka_cluster="default"}[1d]) == 1 unless on (job, instance, cluster) evenkeel_cluster_known unless on (address) evenkeel_cluster_known == 0) unless on (kafka_cluster_id) evenkeel_cluster_known and on (kafka_cluster, cluster) evenkeel_cluster_known or count by (kafka_cluster, cluster) (count by (kafka_cluster, cluster, shard) (evenkeel_shard_info)) < max by (kafka_cluster, cluster) (evenkeel_shards)
            for: 2m
            keep_firing_for: 5m
            labels:
              component: evenkeel
              severity: critical
            annotations:
              description: Prometheus has no current metrics of evenkeel, or not those of all its shards. Alerts on {{ if $labels.kafka_cluster }}{{ $labels.kafka_cluster }}{{ else }}Kafka clusters{{ end }} cannot fire.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
              summary: '{{ if $labels.kafka_cluster }}{{ $labels.kafka_cluster }} is{{ else }}Kafka clusters are{{ end }} not monitored{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, last_over_time(evenkeel_cluster_known[1d]))` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}'
      - name: evenkeel-evenkeel
        rules:
          - alert: KafkaStatusUnknown
            expr: max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaStatusUnknown"})) - 300 unless on (kafka_cluster, cluster) (min by (kafka_cluster, cluster, instance) (evenkeel_collector_success{collector=~"isr|brokers"}) == 1 unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
            keep_firing_for: 5m
            labels:
              component: evenkeel
              severity: critical
            annotations:
              description: evenkeel cannot read the brokers or partitions of {{ $labels.kafka_cluster }}. Other alerts on this cluster may not fire. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaStatusUnknown.md
              summary: The status of {{ $labels.kafka_cluster }} is unknown{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: EvenkeelElectionFailed
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelElectionFailed"})) - 0
            keep_firing_for: 5m
            labels:
              component: evenkeel
              severity: warning
            annotations:
              description: evenkeel could not restore all preferred leaders of {{ $labels.kafka_cluster }}. GET /api/v1/elections lists the partitions and the reason. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelElectionFailed.md
              summary: An election of preferred leaders failed in {{ $labels.kafka_cluster }}{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: EvenkeelCollectorFailing
            expr: max by (kafka_cluster, cluster, collector, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"}) <= max by (kafka_cluster, cluster, collector, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelCollectorFailing"})) - 600 unless on (kafka_cluster, cluster, collector) (evenkeel_collector_success == 1 unless on (kafka_cluster, cluster) evenkeel_shards unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
            keep_firing_for: 5m
            labels:
              component: evenkeel
              severity: warning
            annotations:
              description: The metrics of collector {{ $labels.collector }} are missing for {{ $labels.kafka_cluster }}. Alerts that need them cannot fire. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelCollectorFailing.md
              summary: Collector {{ $labels.collector }} of {{ $labels.kafka_cluster }} fails{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: EvenkeelDegraded
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="EvenkeelDegraded"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="EvenkeelDegraded"})) - 600
            keep_firing_for: 5m
            labels:
              component: evenkeel
              severity: warning
            annotations:
              description: evenkeel cannot keep its state, reload its configuration, evaluate or send alerts, or has hit a bug. The status page of {{ $labels.kafka_cluster }} says which. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelDegraded.md
              summary: A part of the evenkeel that watches {{ $labels.kafka_cluster }} does not work{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      - name: evenkeel-groups
        rules:
          - alert: KafkaConsumerGroupLostMessages
            expr: min by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"}) <= max by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLostMessages"})) - 0
            keep_firing_for: 5m
            labels:
              component: consumers
              severity: warning
            annotations:
              description: Retention deleted messages before group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} consumed them. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLostMessages.md
              summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} lost messages{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaConsumerGroupWillLoseMessages
            expr: min by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"}) <= max by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupWillLoseMessages"})) - 120
            keep_firing_for: 5m
            labels:
              component: consumers
              severity: warning
            annotations:
              description: Retention will soon delete messages that group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has not consumed. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWillLoseMessages.md
              summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} will lose messages{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaConsumerGroupLagging
            expr: min by (kafka_cluster, cluster, consumergroup, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"}) <= max by (kafka_cluster, cluster, consumergroup, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging"})) - 300
            keep_firing_for: 5m
            labels:
              component: consumers
              severity: '{{ $labels.severity }}'
            annotations:
              description: The oldest unread message of group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has waited longer than its lag objective, and that is not its usual rhythm. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLagging.md
              summary: Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} is late{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaGroupMembersMissing
            expr: min by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"}) <= max by (kafka_cluster, cluster, consumergroup, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing"})) - 300
            keep_firing_for: 5m
            labels:
              component: consumers
              severity: warning
            annotations:
              description: Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} had more members before. They may be Kafka Connect workers. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaGroupMembersMissing.md
              summary: Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has lost members{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      - name: evenkeel-kafka
        rules:
          - alert: KafkaClusterUnreachable
            expr: max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaClusterUnreachable"})) - 120 unless on (kafka_cluster, cluster) (kafka_cluster_reachable == 1 unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: critical
            annotations:
              description: 'evenkeel cannot reach any broker of {{ $labels.kafka_cluster }}, or cannot open a new connection to any.{{ range query `group by (kafka_cluster, cluster, status) (kafka_broker_status{status!="alive"} == 1)` }}{{ if and (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) (eq .Labels.broker $labels.broker) }} Status: {{ .Labels.status }}.{{ end }}{{ end }} Since {{ $value | humanizeTimestamp }}.'
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaClusterUnreachable.md
              summary: No broker of {{ $labels.kafka_cluster }} can be reached{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaOfflinePartitions
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaOfflinePartitions"})) - 60
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: critical
            annotations:
              description: '{{ $count := "Some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_offline_partitions)` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ $count }} partitions of {{ $labels.kafka_cluster }} have no leader. Clients can neither write to them nor read them. Since {{ $value | humanizeTimestamp }}.'
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaOfflinePartitions.md
              summary: Partitions of {{ $labels.kafka_cluster }} are offline{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaUnderMinISR
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUnderMinISR"})) - 120
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: critical
            annotations:
              description: '{{ $count := "Some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_under_min_isr_partitions)` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ $count }} partitions of {{ $labels.kafka_cluster }} have fewer in-sync replicas than min.insync.replicas. From Kafka 3.7 on, consumers get no new messages from them. Since {{ $value | humanizeTimestamp }}.'
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderMinISR.md
              summary: Partitions of {{ $labels.kafka_cluster }} reject writes with acks=all{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaNoController
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaNoController"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaNoController"})) - 60
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: critical
            annotations:
              description: Nobody elects leaders in {{ $labels.kafka_cluster }}. If a broker fails now, its partitions go offline. Topics cannot be created or changed. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaNoController.md
              summary: '{{ $labels.kafka_cluster }} has no active controller{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}'
          - alert: KafkaUncleanElection
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElection"})) - 0
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: critical
            annotations:
              description: '{{ $labels.kafka_cluster }} elected a leader from outside the ISR, or the end offset of a partition decreased. evenkeel''s log names the partitions. Since {{ $value | humanizeTimestamp }}.'
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElection.md
              summary: Messages were lost in {{ $labels.kafka_cluster }}{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaManyBrokersDown
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaManyBrokersDown"})) - 120
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: critical
            annotations:
              description: '{{ $count := "Some" }}{{ range query `count by (kafka_cluster, cluster) (max by (kafka_cluster, cluster, broker) (kafka_broker_registered) == 0 and on (kafka_cluster, cluster, broker) max by (kafka_cluster, cluster, broker) (4 * kafka_broker_replicas) >= on (kafka_cluster, cluster) group_left avg by (kafka_cluster, cluster) (kafka_broker_replicas > 0))` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ $count }} brokers of {{ $labels.kafka_cluster }}, a whole rack or more than a tenth of all, have replicas but are not registered. Since {{ $value | humanizeTimestamp }}.'
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaManyBrokersDown.md
              summary: Several brokers of {{ $labels.kafka_cluster }} are down{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaBrokerDown
            expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown"}) <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerDown"})) - 600
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has replicas but is not registered. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerDown.md
              summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is down{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaBrokerUnreachable
            expr: max by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"}) <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerUnreachable"})) - 300 unless on (kafka_cluster, cluster, broker) (kafka_broker_up == 1 unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is registered, but evenkeel cannot reach it, or cannot open a new connection to it.{{ range query `group by (kafka_cluster, cluster, status, broker) (kafka_broker_status{status!="alive"} == 1)` }}{{ if and (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) (eq .Labels.broker $labels.broker) }} Status: {{ .Labels.status }}.{{ end }}{{ end }} Since {{ $value | humanizeTimestamp }}.'
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerUnreachable.md
              summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} cannot be reached{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaBrokerAcceptsNothing
            expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"}) <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerAcceptsNothing"})) - 60
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: critical
            annotations:
              description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} responds, but acknowledges no messages. Its disk may hang. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerAcceptsNothing.md
              summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} accepts no messages{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaLogDirOffline
            expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLogDirOffline"}) <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLogDirOffline"})) - 60
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has taken a log directory offline, with any replicas in it. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLogDirOffline.md
              summary: A log directory of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has failed{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaDiskFilling
            expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id, severity) (kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"}) <= max by (kafka_cluster, cluster, broker, kafka_cluster_id, severity) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaDiskFilling"})) - 180
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: '{{ $labels.severity }}'
            annotations:
              description: A disk of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is nearly full, or will be full within 36 hours. The broker then stops, or takes the log directory offline. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaDiskFilling.md
              summary: A disk of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} will soon be full{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaUnderReplicated
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUnderReplicated"})) - 900
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: Replicas of {{ $count := "some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_under_replicated_partitions{reason="lagging"})` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ $count }} partitions of {{ $labels.kafka_cluster }} are out of sync, although their brokers are running. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderReplicated.md
              summary: Partitions of {{ $labels.kafka_cluster }} have lagging replicas{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaWritesSlow
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaWritesSlow"})) - 300
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: A broker of {{ $labels.kafka_cluster }} needs {{ $count := "some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_probe_recent_acknowledgment_seconds)` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ $count }} seconds to acknowledge a message with acks=all. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaWritesSlow.md
              summary: Writes to {{ $labels.kafka_cluster }} are slow{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaISRFlapping
            expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"}) <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaISRFlapping"})) - 0
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} left the ISR again and again within 30 minutes. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaISRFlapping.md
              summary: Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} leave the ISR repeatedly{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaBrokerFlapping
            expr: min by (kafka_cluster, cluster, broker, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"}) <= max by (kafka_cluster, cluster, broker, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerFlapping"})) - 0
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} registered again and again within an hour. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerFlapping.md
              summary: Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} restarts repeatedly{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaLeadershipImbalanced
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLeadershipImbalanced"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLeadershipImbalanced"})) - 1800
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: '{{ $count := "Some" }}{{ range query `max by (kafka_cluster, cluster) (kafka_not_preferred_partitions{electable="true"})` }}{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}{{ end }}{{ $count }} partitions of {{ $labels.kafka_cluster }} are not led by their preferred leader, although it is in sync. Since {{ $value | humanizeTimestamp }}.'
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLeadershipImbalanced.md
              summary: The leadership of {{ $labels.kafka_cluster }} is imbalanced{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaQuorumAtRisk
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaQuorumAtRisk"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaQuorumAtRisk"})) - 300
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: A KRaft controller of {{ $labels.kafka_cluster }} does not follow the leader. If another one fails, there is no active controller. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaQuorumAtRisk.md
              summary: The controller quorum of {{ $labels.kafka_cluster }} cannot lose another controller{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaCertificateExpiring
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaCertificateExpiring"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaCertificateExpiring"})) - 300
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: A certificate of the brokers of {{ $labels.kafka_cluster }}, of its ZooKeeper servers or of evenkeel expires within 14 days. After that, new connections fail. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaCertificateExpiring.md
              summary: A certificate of {{ $labels.kafka_cluster }} expires soon{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaBrokerLossRisk
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaBrokerLossRisk"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaBrokerLossRisk"})) - 1800
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: If one broker of {{ $labels.kafka_cluster }} stops, partitions go offline or reject writes, or the controllers lose their quorum. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerLossRisk.md
              summary: '{{ $labels.kafka_cluster }} would not survive the loss of a broker{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}'
          - alert: KafkaRackLossRisk
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaRackLossRisk"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaRackLossRisk"})) - 1800
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: If one rack of {{ $labels.kafka_cluster }} fails, partitions go offline or reject writes, or the controllers lose their quorum. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaRackLossRisk.md
              summary: '{{ $labels.kafka_cluster }} would not survive the loss of a rack{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}'
          - alert: KafkaUncleanElectionRisk
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElectionRisk"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaUncleanElectionRisk"})) - 1800
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: If the last in-sync replica of such a topic in {{ $labels.kafka_cluster }} fails, acknowledged messages are lost. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElectionRisk.md
              summary: Topics of {{ $labels.kafka_cluster }} allow unclean elections{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaLeftoverThrottleRisk
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaLeftoverThrottleRisk"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaLeftoverThrottleRisk"})) - 3600
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: Replicas in {{ $labels.kafka_cluster }} that fall out of sync catch up slowly or never. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLeftoverThrottleRisk.md
              summary: A replication throttle was left in {{ $labels.kafka_cluster }}{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaStalledReassignmentRisk
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaStalledReassignmentRisk"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaStalledReassignmentRisk"})) - 300
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: The new replicas of a partition of {{ $labels.kafka_cluster }} get no closer to their leader. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaStalledReassignmentRisk.md
              summary: A reassignment in {{ $labels.kafka_cluster }} makes no progress{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: KafkaHangingTransactionRisk
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="KafkaHangingTransactionRisk"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="KafkaHangingTransactionRisk"})) - 300
            keep_firing_for: 5m
            labels:
              component: kafka
              severity: warning
            annotations:
              description: A transaction in {{ $labels.kafka_cluster }} has outlasted its timeout. It blocks consumers with read_committed, and compaction. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaHangingTransactionRisk.md
              summary: A transaction hangs in {{ $labels.kafka_cluster }}{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
      - name: evenkeel-zookeeper
        rules:
          - alert: ZooKeeperQuorumLost
            expr: max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumLost"})) - 60 unless on (kafka_cluster, cluster) (zk_ensemble_has_quorum == 1 unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
            keep_firing_for: 5m
            labels:
              component: zookeeper
              severity: critical
            annotations:
              description: Kafka cannot elect leaders or change topics, and loses brokers whose sessions expire. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumLost.md
              summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has no quorum{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: ZooKeeperMultipleLeaders
            expr: min by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperMultipleLeaders"})) - 60
            keep_firing_for: 5m
            labels:
              component: zookeeper
              severity: critical
            annotations:
              description: The servers configured for {{ $labels.kafka_cluster }} belong to different ensembles with different data. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperMultipleLeaders.md
              summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has several leaders{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: ZooKeeperQuorumAtRisk
            expr: max by (kafka_cluster, cluster, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"}) <= max by (kafka_cluster, cluster, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperQuorumAtRisk"})) - 300 unless on (kafka_cluster, cluster) (zk_ensemble_serving_voters > floor(zk_ensemble_voters / 2) + 1 unless on (kafka_cluster, cluster) count by (kafka_cluster, cluster) (group by (kafka_cluster, cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1)
            keep_firing_for: 5m
            labels:
              component: zookeeper
              severity: warning
            annotations:
              description: If another ZooKeeper server of {{ $labels.kafka_cluster }} fails, there is no quorum. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumAtRisk.md
              summary: The ZooKeeper ensemble of {{ $labels.kafka_cluster }} cannot lose another server{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
          - alert: ZooKeeperSlow
            expr: min by (kafka_cluster, cluster, zk_server, kafka_cluster_id) (kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"}) <= max by (kafka_cluster, cluster, zk_server, kafka_cluster_id) (timestamp(kafka_problem_start_timestamp_seconds{alert="ZooKeeperSlow"})) - 300
            keep_firing_for: 5m
            labels:
              component: zookeeper
              severity: warning
            annotations:
              description: Requests are always queued in ZooKeeper server {{ $labels.zk_server }} of {{ $labels.kafka_cluster }}. Since {{ $value | humanizeTimestamp }}.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperSlow.md
              summary: ZooKeeper server {{ $labels.zk_server }} of {{ $labels.kafka_cluster }} is slow{{ with $labels.cluster }} ({{ . }}){{ end }}{{ range query `topk by (kafka_cluster_id) (1, evenkeel_cluster_known)` }}{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}
