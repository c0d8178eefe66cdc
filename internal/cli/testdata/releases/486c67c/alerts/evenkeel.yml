# Alerts on evenkeel itself: what it could not see, and what it did.
groups:
  - name: evenkeel-itself
    rules:
      # Where the partitions or the brokers cannot be seen, nothing else would fire.
      - alert: EvenkeelCollectorFailing
        expr: max by (kafka_cluster, collector) (evenkeel_collector_success{collector=~"isr|brokers"}) == 0
        for: 5m
        keep_firing_for: 2m
        labels: {severity: critical, component: evenkeel, kind: meta}
        annotations: &blind
          summary: 'evenkeel cannot see the {{ $labels.collector }} of {{ $labels.kafka_cluster }}'
          description: 'The collector {{ $labels.collector }} fails: what it tells of {{ $labels.kafka_cluster }} is unknown, and alerts that stand on it cannot fire.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelCollectorFailing.md

      - alert: EvenkeelCollectorFailing
        expr: max by (kafka_cluster, collector) (evenkeel_collector_success{collector!~"isr|brokers"}) == 0
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning, component: evenkeel, kind: meta}
        annotations: *blind

      - alert: EvenkeelElectionFailed
        expr: |
          max by (kafka_cluster) (increase(evenkeel_rebalance_partitions_total{result="failed"}[1h])) > 0
          or max by (kafka_cluster) (increase(evenkeel_rebalance_runs_total{result="failed"}[1h])) > 0
        labels: {severity: warning, component: evenkeel, kind: symptom}
        annotations:
          summary: 'Leaders that evenkeel asked for did not come back in {{ $labels.kafka_cluster }}'
          description: 'In the last hour evenkeel had preferred leaders elected in {{ $labels.kafka_cluster }}, and some did not come back. GET /api/v1/elections names them and the reason.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelElectionFailed.md

      - alert: EvenkeelElectionPingPong
        expr: max by (kafka_cluster) (evenkeel_rebalance_blocked{reason="ping_pong"}) == 1
        for: 1m
        keep_firing_for: 5m
        labels: {severity: warning, component: evenkeel, kind: symptom}
        annotations:
          summary: 'evenkeel has stopped elections in {{ $labels.kafka_cluster }}'
          description: 'Leaders that evenkeel gave back in {{ $labels.kafka_cluster }} were lost again by the same broker, twice. It elects no more until a person resumes it.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelElectionPingPong.md

      - alert: EvenkeelElectionBlocked
        expr: |
          max by (kafka_cluster) (evenkeel_rebalance_candidates) > 0
          and on (kafka_cluster) max by (kafka_cluster) (evenkeel_rebalance_mode{mode="auto"}) == 1
        for: 1h
        labels: {severity: info, component: evenkeel, kind: cause}
        annotations:
          summary: 'For an hour evenkeel has not been allowed to give leadership back in {{ $labels.kafka_cluster }}'
          description: >-
            {{ $value }} partitions of {{ $labels.kafka_cluster }} could be given back, and no run is made:
            {{ with printf "max by (kafka_cluster, reason) (evenkeel_rebalance_blocked{kafka_cluster=%q}) == 1" $labels.kafka_cluster | query }}{{ range . }}{{ .Labels.reason }} {{ end }}{{ end }}.
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelElectionBlocked.md

      # It always fires: where it does not arrive, nothing does.
      - alert: EvenkeelWatchdog
        expr: vector(1)
        labels: {severity: none, component: evenkeel, kind: meta}
        annotations:
          summary: 'The way from evenkeel to its receivers is open'
          description: 'This alert always fires. Have a receiver that alarms when it is missing.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelWatchdog.md
