# What only a Prometheus server can see: that evenkeel is not there.
groups:
  - name: evenkeel-absent
    rules:
      - alert: EvenkeelAbsent
        expr: |
          absent(evenkeel_build_info)
          or time() - max by (kafka_cluster) (evenkeel_poll_timestamp_seconds) > 120
        for: 2m
        keep_firing_for: 2m
        labels: {severity: critical, component: evenkeel, kind: meta}
        annotations:
          summary: 'Nothing is known of {{ if $labels.kafka_cluster }}{{ $labels.kafka_cluster }}{{ else }}any Kafka cluster{{ end }}'
          description: 'No evenkeel is scraped, or the last snapshot of a cluster is older than two minutes: its alerts cannot fire.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
