# Alerts on consumer groups. Each joins with the objective of its group, which quiet
# groups do not have.
groups:
  - name: evenkeel-groups
    rules:
      - alert: KafkaConsumerGroupStalled
        expr: |
          max by (kafka_cluster, consumergroup) (kafka_consumergroup_status{status="stalled"}) == 1
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning, component: consumers, kind: symptom}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has stalled'
          description: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has members and lag, and its commits do not move.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupStalled.md

      # The value is the objective; the severity is the one that was configured with it.
      - alert: KafkaConsumerGroupLagging
        expr: |
          max by (kafka_cluster, consumergroup, severity) (kafka_consumergroup_lag_objective_seconds)
          < on (kafka_cluster, consumergroup) group_left
          max by (kafka_cluster, consumergroup) (kafka_consumergroup_max_lag_seconds)
          and on (kafka_cluster, consumergroup)
          max by (kafka_cluster, consumergroup) (delta(kafka_consumergroup_max_lag_seconds[10m])) >= 0
        for: 5m
        keep_firing_for: 5m
        labels: {component: consumers, kind: symptom, severity: '{{ $labels.severity }}'}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} is later than its objective'
          description: 'The oldest message that group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has not committed is older than its objective of {{ $value | humanizeDuration }}, and that does not shrink.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLagging.md

      - alert: KafkaConsumerGroupLostMessages
        expr: |
          sum by (kafka_cluster, consumergroup) (
            max by (kafka_cluster, consumergroup, topic) (increase(kafka_consumergroup_lost_messages_total[15m]))
          ) > 0
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
        labels: {severity: warning, component: consumers, kind: symptom}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} lost messages'
          description: 'In the last 15 minutes about {{ $value | humanize }} messages were deleted by retention before group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} had consumed them.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLostMessages.md

      - alert: KafkaConsumerGroupWithoutMembers
        expr: |
          max by (kafka_cluster, consumergroup) (kafka_consumergroup_members) == 0
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (max_over_time(kafka_consumergroup_members[1d])) > 0
          and on (kafka_cluster, consumergroup)
          sum by (kafka_cluster, consumergroup) (max by (kafka_cluster, consumergroup, topic) (kafka_consumergroup_lag_sum))
          > on (kafka_cluster, consumergroup)
          sum by (kafka_cluster, consumergroup) (max by (kafka_cluster, consumergroup, topic) (kafka_consumergroup_lag_sum offset 30m))
          and on (kafka_cluster, consumergroup)
          time() - max by (kafka_cluster, consumergroup) (kafka_consumergroup_last_commit_change_timestamp_seconds) > 1800
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
        for: 30m
        keep_firing_for: 5m
        labels: {severity: warning, component: consumers, kind: symptom}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has had no members for half an hour'
          description: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} had members within a day and has none now; its lag grows, and nobody commits.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWithoutMembers.md

      - alert: KafkaTransactionHanging
        expr: |
          max by (kafka_cluster, consumergroup) (kafka_consumergroup_status{status="blocked_by_transaction"}) == 1
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
        for: 15m
        keep_firing_for: 2m
        labels: {severity: warning, component: consumers, kind: symptom}
        annotations:
          summary: 'An open transaction blocks group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }}'
          description: 'For 15 minutes group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has waited at the last stable offset of a partition: a transaction there is neither committed nor aborted.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaTransactionHanging.md
