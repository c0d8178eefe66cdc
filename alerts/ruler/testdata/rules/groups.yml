# Alerts on consumer groups. Quiet and abandoned groups have no lag objective, so each
# expression requires one.
groups:
  - name: evenkeel-groups
    rules:
      - alert: KafkaConsumerGroupStalled
        expr: |
          max by (kafka_cluster, consumergroup) (kafka_consumergroup_status{status="stalled"}) == 1
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning, component: consumers}
        annotations:
          summary: 'Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has stalled'
          description: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has members and lag, but commits no new offsets.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupStalled.md

      # The value is the objective. The severity is configured with it.
      - alert: KafkaConsumerGroupLagging
        expr: |
          max by (kafka_cluster, consumergroup, severity) (kafka_consumergroup_lag_objective_seconds)
          < on (kafka_cluster, consumergroup) group_left
          max by (kafka_cluster, consumergroup) (kafka_consumergroup_max_lag_seconds)
          and on (kafka_cluster, consumergroup)
          max by (kafka_cluster, consumergroup) (delta(kafka_consumergroup_max_lag_seconds[10m])) >= 0
        for: 5m
        keep_firing_for: 5m
        labels: {severity: '{{ $labels.severity }}', component: consumers}
        annotations:
          summary: 'Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} is more than {{ $value | humanizeDuration }} behind'
          description: >-
            The lag of group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} exceeds its objective and does not decrease.
            {{- with printf "max by (kafka_cluster, consumergroup, status) (kafka_consumergroup_status{kafka_cluster=%q,consumergroup=%q}) == 1" $labels.kafka_cluster $labels.consumergroup | query }} Status: {{ . | first | label "status" }}.{{ end }}
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLagging.md

      - alert: KafkaConsumerGroupLostMessages
        expr: |
          sum by (kafka_cluster, consumergroup) (
            max by (kafka_cluster, consumergroup, topic) (increase(kafka_consumergroup_lost_messages_total[15m]))
          ) > 0 # threshold
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
        labels: {severity: warning, component: consumers}
        annotations:
          summary: 'Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} lost messages'
          description: 'In the last 15 minutes, retention deleted about {{ $value | humanize }} messages before group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} consumed them.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupLostMessages.md

      # The group is nearer to the loss than to the end of the log.
      - alert: KafkaConsumerGroupWillLoseMessages
        expr: |
          min by (kafka_cluster, consumergroup) (kafka_consumergroup_expected_loss_timestamp_seconds) - time()
          < on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_max_lag_seconds)
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
        for: 2m
        keep_firing_for: 5m
        labels: {severity: warning, component: consumers}
        annotations:
          summary: 'Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} will lose messages'
          description: 'In about {{ $value | humanizeDuration }}, retention will delete messages that group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has not consumed.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWillLoseMessages.md

      # A group that is too far behind is reported by KafkaConsumerGroupLagging.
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
          and on (kafka_cluster, consumergroup) (
            max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
            unless on (kafka_cluster, consumergroup)
            max by (kafka_cluster, consumergroup) (kafka_consumergroup_max_lag_seconds)
            > on (kafka_cluster, consumergroup)
            max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
          )
        for: 30m
        keep_firing_for: 5m
        labels: {severity: warning, component: consumers}
        annotations:
          summary: 'Consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has no members'
          description: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} had members in the last day and has none now. Its lag grows.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWithoutMembers.md

      - alert: KafkaGroupMembersMissing
        expr: |
          max by (kafka_cluster, consumergroup) (kafka_consumergroup_status{status="members_missing"}) == 1
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning, component: consumers}
        annotations:
          summary: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} has lost members'
          description: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} had more members before. They may be Kafka Connect workers.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaGroupMembersMissing.md

      - alert: KafkaTransactionHanging
        expr: |
          max by (kafka_cluster, consumergroup) (kafka_consumergroup_status{status="blocked_by_transaction"}) == 1
          and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds)
        for: 15m
        keep_firing_for: 2m
        labels: {severity: warning, component: consumers}
        annotations:
          summary: 'An open transaction blocks consumer group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }}'
          description: 'Group {{ $labels.consumergroup }} of {{ $labels.kafka_cluster }} waits at the last stable offset of a partition. A transaction there is neither committed nor aborted.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaTransactionHanging.md
