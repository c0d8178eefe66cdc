# Only for Prometheus servers: evenkeel cannot report its own absence.
groups:
  - name: evenkeel-absent
    rules:
      - alert: EvenkeelAbsent
        expr: |
          absent(evenkeel_build_info)
          or time() - max by (kafka_cluster) (evenkeel_poll_timestamp_seconds) > 120
        for: 2m
        keep_firing_for: 2m
        labels: {severity: critical, component: evenkeel}
        annotations:
          summary: '{{ if $labels.kafka_cluster }}{{ $labels.kafka_cluster }} is{{ else }}Kafka clusters are{{ end }} not monitored'
          description: 'Prometheus has no current metrics of evenkeel. Alerts on {{ if $labels.kafka_cluster }}{{ $labels.kafka_cluster }}{{ else }}Kafka clusters{{ end }} cannot fire.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
