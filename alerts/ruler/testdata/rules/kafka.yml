# Alerts on Kafka clusters.
#
# Every expression keeps kafka_cluster, and aggregates with max or min first, so that several
# evenkeel instances cause no duplicates. Missing data fires nothing, except for
# KafkaStatusUnknown. The comment "# threshold" marks the number that alerts.overrides changes.
groups:
  - name: evenkeel-kafka
    rules:
      - alert: KafkaClusterUnreachable
        expr: max by (kafka_cluster) (kafka_cluster_reachable) == 0
        for: 2m
        keep_firing_for: 2m
        labels: {severity: critical, component: kafka}
        annotations:
          summary: 'No broker of {{ $labels.kafka_cluster }} responds'
          description: >-
            evenkeel cannot reach any broker of {{ $labels.kafka_cluster }}.
            {{- with printf "topk by (kafka_cluster) (1, count by (kafka_cluster, status) (max by (kafka_cluster, broker, status) (kafka_broker_status{kafka_cluster=%q}) == 1))" $labels.kafka_cluster | query }} Most frequent status: {{ . | first | label "status" }}.{{ end }}
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaClusterUnreachable.md

      # If no broker responds or ZooKeeper has no quorum, another alert reports the cause.
      - alert: KafkaStatusUnknown
        expr: |
          min by (kafka_cluster) (max by (kafka_cluster, collector) (evenkeel_collector_success{collector=~"isr|brokers"})) == 0
          unless on (kafka_cluster) max by (kafka_cluster) (kafka_cluster_reachable) == 0
          unless on (kafka_cluster) max by (kafka_cluster) (zk_ensemble_has_quorum) == 0
        for: 5m
        keep_firing_for: 2m
        labels: {severity: critical, component: evenkeel}
        annotations:
          summary: 'The status of {{ $labels.kafka_cluster }} is unknown'
          description: 'evenkeel cannot read the brokers or partitions of {{ $labels.kafka_cluster }}. Other alerts on this cluster may not fire.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaStatusUnknown.md

      - alert: KafkaOfflinePartitions
        expr: |
          max by (kafka_cluster) (kafka_offline_partitions) > 0 # threshold
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical, component: kafka}
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.kafka_cluster }} are offline'
          description: '{{ $value }} partitions of {{ $labels.kafka_cluster }} have no leader. Clients can neither write to them nor read them.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaOfflinePartitions.md

      # Offline partitions are below the minimum, too.
      - alert: KafkaUnderMinISR
        expr: |
          max by (kafka_cluster) (kafka_under_min_isr_partitions) > 0 # threshold
          unless on (kafka_cluster) max by (kafka_cluster) (kafka_offline_partitions) > 0
        for: 2m
        keep_firing_for: 2m
        labels: {severity: critical, component: kafka}
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.kafka_cluster }} reject writes with acks=all'
          description: '{{ $value }} partitions of {{ $labels.kafka_cluster }} have fewer in-sync replicas than min.insync.replicas.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderMinISR.md

      - alert: KafkaNoController
        expr: max by (kafka_cluster) (kafka_active_controllers) == 0
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical, component: kafka}
        annotations:
          summary: '{{ $labels.kafka_cluster }} has no active controller'
          description: 'Nobody elects leaders in {{ $labels.kafka_cluster }}. If a broker fails now, its partitions go offline. Topics cannot be created or changed.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaNoController.md

      # The window keeps it firing long enough to be noticed.
      - alert: KafkaUncleanElection
        expr: |
          max by (kafka_cluster) (increase(kafka_unclean_leader_elections_total[15m])) > 0
          or max by (kafka_cluster) (increase(kafka_log_truncations_total[15m])) > 0
        labels: {severity: critical, component: kafka}
        annotations:
          summary: 'Messages were lost in {{ $labels.kafka_cluster }}'
          description: >-
            In the last 15 minutes, {{ $labels.kafka_cluster }} elected a leader from outside the ISR, or the end offset of a partition decreased.
            {{- with printf "max by (kafka_cluster, topic) (increase(kafka_log_truncations_total{kafka_cluster=%q}[15m])) > 0" $labels.kafka_cluster | query | sortByLabel "topic" }} Topics:{{ range . }} {{ .Labels.topic }}{{ end }}{{ end }}
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElection.md

      # Brokers without replicas were decommissioned.
      - alert: KafkaManyBrokersDown
        expr: |
          count by (kafka_cluster) (
            max by (kafka_cluster, broker) (kafka_broker_registered) == 0
            and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_replicas) > 0
          )
          > on (kafka_cluster) 0.1 * max by (kafka_cluster) (kafka_brokers_expected)
          >= 2 # threshold
        for: 2m
        labels: {severity: critical, component: kafka}
        annotations:
          summary: '{{ $value }} brokers of {{ $labels.kafka_cluster }} are down'
          description: '{{ $value }} brokers of {{ $labels.kafka_cluster }}, more than a tenth of them, have replicas but are not registered.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaManyBrokersDown.md

      # Large brokers need several minutes for a restart.
      - alert: KafkaBrokerDown
        expr: |
          max by (kafka_cluster, broker) (kafka_broker_registered) == 0
          and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_replicas) > 0
        for: 10m
        labels: {severity: warning, component: kafka}
        annotations:
          summary: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is down'
          description: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has replicas but is not registered.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerDown.md

      - alert: KafkaBrokerUnreachable
        expr: |
          max by (kafka_cluster, broker) (kafka_broker_registered) == 1
          and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_up) == 0
          unless on (kafka_cluster) max by (kafka_cluster) (kafka_cluster_reachable) == 0
        for: 5m
        labels: {severity: warning, component: kafka}
        annotations:
          summary: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} does not respond'
          description: >-
            Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is registered, but evenkeel cannot reach it.
            {{- with printf "max by (kafka_cluster, broker, status) (kafka_broker_status{kafka_cluster=%q,broker=%q}) == 1" $labels.kafka_cluster $labels.broker | query }} Status: {{ . | first | label "status" }}.{{ end }}
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerUnreachable.md

      # Other alerts report replicas on brokers that are down and on failed log directories.
      - alert: KafkaUnderReplicated
        expr: |
          max by (kafka_cluster) (kafka_under_replicated_partitions{reason="lagging"}) > 0 # threshold
        for: 15m
        keep_firing_for: 5m
        labels: {severity: warning, component: kafka}
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.kafka_cluster }} have lagging replicas'
          description: 'Replicas of {{ $value }} partitions of {{ $labels.kafka_cluster }} are out of sync, although their brokers are running.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderReplicated.md

      - alert: KafkaLogDirOffline
        expr: max by (kafka_cluster, broker) (kafka_broker_offline_replicas) > 0
        for: 1m
        labels: {severity: warning, component: kafka}
        annotations:
          summary: 'A log directory of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has failed'
          description: '{{ $value }} replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} are on a failed log directory.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLogDirOffline.md

      # It counts how often replicas leave, not how many: a restart removes all replicas of a
      # broker once. The inner window overlaps the next one by a poll.
      - alert: KafkaISRFlapping
        expr: |
          count_over_time((max by (kafka_cluster, broker) (increase(kafka_isr_shrinks_total[2m15s])) > 0)[30m:2m]) >= 4 # threshold
        keep_firing_for: 10m
        labels: {severity: warning, component: kafka}
        annotations:
          summary: 'Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} leave the ISR repeatedly'
          description: 'Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} left the ISR {{ $value }} times in the last 30 minutes.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaISRFlapping.md

      - alert: KafkaBrokerFlapping
        expr: |
          max by (kafka_cluster, broker) (changes(kafka_broker_registered_timestamp_seconds[1h])) >= 3 # threshold
        labels: {severity: warning, component: kafka}
        annotations:
          summary: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} restarts repeatedly'
          description: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} registered {{ $value }} times in the last hour.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerFlapping.md

      - alert: KafkaLeadershipImbalanced
        expr: |
          max by (kafka_cluster) (kafka_not_preferred_partitions{electable="true"}) > 0 # threshold
          and on (kafka_cluster) max by (kafka_cluster) (kafka_leader_imbalance_since_timestamp_seconds)
        for: 30m
        keep_firing_for: 5m
        labels: {severity: warning, component: kafka}
        annotations:
          summary: 'The leadership of {{ $labels.kafka_cluster }} is imbalanced'
          description: >-
            {{ $value }} partitions of {{ $labels.kafka_cluster }} are not led by their preferred leader, although it is in sync.
            {{- with printf "max by (kafka_cluster, reason) (evenkeel_rebalance_blocked{kafka_cluster=%q}) > 0" $labels.kafka_cluster | query | sortByLabel "reason" }} Elections are blocked:{{ range . }} {{ .Labels.reason }}{{ end }}{{ end }}
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLeadershipImbalanced.md
