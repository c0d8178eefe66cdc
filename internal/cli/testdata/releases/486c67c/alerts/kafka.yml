# Alerts on Kafka clusters: what users feel first, then what it comes from.
#
# Every expression keeps kafka_cluster, and takes the worst or the best of what several
# evenkeels tell, so that two of them double nothing. Windows of rates hold at least four
# polls of the default interval. What is unknown has no series, and fires nothing here:
# EvenkeelCollectorFailing tells of it.
groups:
  - name: evenkeel-kafka-symptoms
    rules:
      - alert: KafkaClusterUnreachable
        expr: |
          max by (kafka_cluster) (kafka_cluster_reachable) == 0
          unless on (kafka_cluster) (
            max by (kafka_cluster) (kafka_broker_registered) == 1
            or max by (kafka_cluster) (kafka_broker_status{status=~"auth_error|tls_error"}) == 1
          )
        for: 2m
        keep_firing_for: 2m
        labels: {severity: critical, component: kafka, kind: symptom}
        annotations: &unreachable
          summary: 'evenkeel cannot reach any broker of {{ $labels.kafka_cluster }}'
          description: >-
            No broker of {{ $labels.kafka_cluster }} answers evenkeel. The commonest reason:
            {{ with printf "topk by (kafka_cluster) (1, count by (kafka_cluster, status) (max by (kafka_cluster, broker, status) (kafka_broker_status{kafka_cluster=%q}) == 1))" $labels.kafka_cluster | query }}{{ . | first | label "status" }}{{ else }}no broker was ever reached{{ end }}.
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaClusterUnreachable.md

      # The brokers live as far as the registry knows, or let us not in: it is our way to
      # them, and no outage of the cluster.
      - alert: KafkaClusterUnreachable
        expr: |
          max by (kafka_cluster) (kafka_cluster_reachable) == 0
          and on (kafka_cluster) (
            max by (kafka_cluster) (kafka_broker_registered) == 1
            or max by (kafka_cluster) (kafka_broker_status{status=~"auth_error|tls_error"}) == 1
          )
        for: 2m
        keep_firing_for: 2m
        labels: {severity: critical, component: kafka, kind: meta}
        annotations: *unreachable

      - alert: KafkaOfflinePartitions
        expr: max by (kafka_cluster) (kafka_offline_partitions) > 0
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical, component: kafka, kind: symptom}
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.kafka_cluster }} are offline'
          description: 'No registered broker leads {{ $value }} partitions of {{ $labels.kafka_cluster }}: nobody can write to them or read them.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaOfflinePartitions.md

      - alert: KafkaUnderMinISR
        expr: max by (kafka_cluster) (kafka_under_min_isr_partitions) > 0
        for: 2m
        keep_firing_for: 2m
        labels: {severity: critical, component: kafka, kind: symptom}
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.kafka_cluster }} refuse acks=all'
          description: 'The ISR of {{ $value }} partitions of {{ $labels.kafka_cluster }} is smaller than min.insync.replicas: producers with acks=all are refused.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderMinISR.md

      - alert: KafkaNoController
        expr: max by (kafka_cluster) (kafka_active_controllers) == 0
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical, component: kafka, kind: symptom}
        annotations:
          summary: '{{ $labels.kafka_cluster }} has no active controller'
          description: 'Nobody elects leaders in {{ $labels.kafka_cluster }}: a broker that dies now takes its partitions along, and topics can be neither made nor changed.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaNoController.md

      # The window keeps it firing long enough to be seen.
      - alert: KafkaUncleanElection
        expr: |
          max by (kafka_cluster) (increase(kafka_unclean_leader_elections_total[15m])) > 0
          or max by (kafka_cluster) (increase(kafka_log_truncations_total[15m])) > 0
        labels: {severity: critical, component: kafka, kind: symptom}
        annotations:
          summary: 'Messages were lost in {{ $labels.kafka_cluster }}'
          description: >-
            In the last 15 minutes a leader was elected from outside the ISR, or the end of a log went backwards, in {{ $labels.kafka_cluster }}.
            {{ with printf "max by (kafka_cluster, topic) (increase(kafka_log_truncations_total{kafka_cluster=%q}[15m])) > 0" $labels.kafka_cluster | query }}Topics: {{ range . }}{{ .Labels.topic }} {{ end }}{{ end }}
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElection.md

      - alert: KafkaUnderReplicated
        expr: max by (kafka_cluster) (kafka_under_replicated_partitions{reason="lagging"}) > 0
        for: 15m
        keep_firing_for: 5m
        labels: {severity: warning, component: kafka, kind: symptom}
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.kafka_cluster }} have replicas that do not keep up'
          description: 'For 15 minutes replicas of {{ $value }} partitions of {{ $labels.kafka_cluster }} have been out of the ISR though their brokers are registered.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUnderReplicated.md

      # Where a broker is down this follows from it, and KafkaBrokerDown tells.
      - alert: KafkaAtMinISR
        expr: |
          max by (kafka_cluster) (kafka_at_min_isr_partitions) > 0
          unless on (kafka_cluster) max by (kafka_cluster) (kafka_under_replicated_partitions{reason="broker_down"}) > 0
        for: 15m
        keep_firing_for: 5m
        labels: {severity: warning, component: kafka, kind: symptom}
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.kafka_cluster }} cannot lose another replica'
          description: 'The ISR of {{ $value }} partitions of {{ $labels.kafka_cluster }} has been exactly min.insync.replicas for 15 minutes, and no broker is down: one more replica lost, and acks=all is refused.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaAtMinISR.md

      - alert: KafkaLeadershipImbalanced
        expr: |
          max by (kafka_cluster) (kafka_not_preferred_partitions{electable="true"}) > 0
          and on (kafka_cluster) max by (kafka_cluster) (kafka_leader_imbalance_since_timestamp_seconds)
        for: 30m
        keep_firing_for: 5m
        labels: {severity: warning, component: kafka, kind: symptom}
        annotations:
          summary: 'Leadership of {{ $labels.kafka_cluster }} has been out of balance for half an hour'
          description: '{{ $value }} partitions of {{ $labels.kafka_cluster }} are not led by their preferred leader, which could lead them: neither the brokers nor evenkeel have given them back.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLeadershipImbalanced.md

  - name: evenkeel-kafka-causes
    rules:
      # A broker that stands in no assignment is missed by nobody.
      - alert: KafkaManyBrokersDown
        expr: |
          (
            count by (kafka_cluster) (
              max by (kafka_cluster, broker) (kafka_broker_registered) == 0
              and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_replicas) > 0
            ) > on (kafka_cluster) 0.1 * max by (kafka_cluster) (kafka_brokers_expected)
          ) >= 2
          or max by (kafka_cluster) (
            (
              count by (kafka_cluster, rack) (
                max by (kafka_cluster, rack, broker) (kafka_broker_rack)
                and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_registered) == 0
                and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_replicas) > 0
              ) >= 2
            ) == on (kafka_cluster, rack)
            count by (kafka_cluster, rack) (
              max by (kafka_cluster, rack, broker) (kafka_broker_rack)
              and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_replicas) > 0
            )
          )
        for: 2m
        labels: {severity: critical, component: kafka, kind: cause}
        annotations:
          summary: '{{ $value }} brokers of {{ $labels.kafka_cluster }} are down'
          description: '{{ $value }} brokers of {{ $labels.kafka_cluster }} that have replicas are not registered: more than a tenth of them, or all of one rack.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaManyBrokersDown.md

      - alert: KafkaBrokerDown
        expr: |
          max by (kafka_cluster, broker) (kafka_broker_registered) == 0
          and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_replicas) > 0
        for: 5m
        labels: {severity: warning, component: kafka, kind: cause}
        annotations:
          summary: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is down'
          description: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has replicas, and has not been registered for 5 minutes.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerDown.md

      # When most of them do not answer, it is our way to them.
      - alert: KafkaBrokerUnreachable
        expr: |
          (
            max by (kafka_cluster, broker) (kafka_broker_registered) == 1
            and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_up) == 0
          )
          unless on (kafka_cluster) (
            count by (kafka_cluster) (
              max by (kafka_cluster, broker) (kafka_broker_registered) == 1
              and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_up) == 0
            ) > on (kafka_cluster) 0.5 * count by (kafka_cluster) (max by (kafka_cluster, broker) (kafka_broker_registered) == 1)
          )
        for: 5m
        labels: {severity: warning, component: kafka, kind: cause}
        annotations: &silent
          summary: 'evenkeel cannot reach broker {{ $labels.broker }} of {{ $labels.kafka_cluster }}'
          description: >-
            Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} is registered, and does not answer evenkeel:
            {{ with printf "max by (kafka_cluster, broker, status) (kafka_broker_status{kafka_cluster=%q,broker=%q}) == 1" $labels.kafka_cluster $labels.broker | query }}{{ . | first | label "status" }}{{ end }}.
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerUnreachable.md

      - alert: KafkaBrokerUnreachable
        expr: |
          (
            max by (kafka_cluster, broker) (kafka_broker_registered) == 1
            and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_up) == 0
          )
          and on (kafka_cluster) (
            count by (kafka_cluster) (
              max by (kafka_cluster, broker) (kafka_broker_registered) == 1
              and on (kafka_cluster, broker) max by (kafka_cluster, broker) (kafka_broker_up) == 0
            ) > on (kafka_cluster) 0.5 * count by (kafka_cluster) (max by (kafka_cluster, broker) (kafka_broker_registered) == 1)
          )
        for: 5m
        labels: {severity: info, component: kafka, kind: meta}
        annotations: *silent

      - alert: KafkaAdvertisedListenerUnresolvable
        expr: min by (kafka_cluster, broker) (kafka_broker_status{status="unresolvable"}) == 1
        for: 5m
        labels: {severity: warning, component: kafka, kind: cause}
        annotations:
          summary: 'The name of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} does not resolve'
          description: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} advertises a name that does not resolve where evenkeel runs; it may resolve for no client.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaAdvertisedListenerUnresolvable.md

      - alert: KafkaLogDirOffline
        expr: max by (kafka_cluster, broker) (kafka_broker_offline_replicas) > 0
        for: 1m
        labels: {severity: warning, component: kafka, kind: cause}
        annotations:
          summary: 'A log directory of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} has failed'
          description: '{{ $value }} replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} stand on log directories that have failed.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaLogDirOffline.md

      # How often, not how many: a restart takes all replicas of a broker out once. The inner
      # window is a poll longer than the step, so that no step misses what lies on its edge.
      - alert: KafkaISRFlapping
        expr: |
          count_over_time((max by (kafka_cluster, broker) (increase(kafka_isr_shrinks_total[2m15s])) > 0)[30m:2m]) >= 4
        keep_firing_for: 10m
        labels: {severity: warning, component: kafka, kind: cause}
        annotations:
          summary: 'Replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} leave the ISR again and again'
          description: 'In the last half hour replicas of broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} fell out of their ISR at {{ $value }} different times.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaISRFlapping.md

      - alert: KafkaBrokerFlapping
        expr: max by (kafka_cluster, broker) (changes(kafka_broker_registered_timestamp_seconds[1h])) >= 3
        labels: {severity: warning, component: kafka, kind: cause}
        annotations:
          summary: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} comes and goes'
          description: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} registered anew {{ $value }} times in the last hour.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerFlapping.md

      # Pages nobody: what follows from a restart is inhibited by it.
      - alert: KafkaBrokerRecentlyRestarted
        expr: time() - max by (kafka_cluster, broker) (kafka_broker_registered_timestamp_seconds) < 600
        labels: {severity: info, component: kafka, kind: cause}
        annotations:
          summary: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} registered less than 10 minutes ago'
          description: 'Broker {{ $labels.broker }} of {{ $labels.kafka_cluster }} was started or came back less than 10 minutes ago.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaBrokerRecentlyRestarted.md
