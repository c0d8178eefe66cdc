# Alerts on evenkeel itself: what it cannot read, and its elections.
groups:
  - name: evenkeel-itself
    rules:
      # If the status of the whole cluster is unknown, another alert reports it.
      - alert: EvenkeelCollectorFailing
        expr: |
          max by (kafka_cluster, collector) (evenkeel_collector_success) == 0
          unless on (kafka_cluster) max by (kafka_cluster, collector) (evenkeel_collector_success{collector=~"isr|brokers"}) == 0
          unless on (kafka_cluster) max by (kafka_cluster) (kafka_cluster_reachable) == 0
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning, component: evenkeel}
        annotations:
          summary: 'Collector {{ $labels.collector }} of {{ $labels.kafka_cluster }} fails'
          description: 'The metrics of collector {{ $labels.collector }} are missing for {{ $labels.kafka_cluster }}. Alerts that need them cannot fire.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelCollectorFailing.md

      - alert: EvenkeelElectionFailed
        expr: |
          max by (kafka_cluster) (increase(evenkeel_rebalance_partitions_total{result="failed"}[1h])) > 0
          or max by (kafka_cluster) (increase(evenkeel_rebalance_runs_total{result="failed"}[1h])) > 0
        labels: {severity: warning, component: evenkeel}
        annotations:
          summary: 'An election of preferred leaders failed in {{ $labels.kafka_cluster }}'
          description: 'In the last hour, evenkeel could not restore all preferred leaders of {{ $labels.kafka_cluster }}. GET /api/v1/elections lists the partitions and the reason.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelElectionFailed.md

