rule_files: [rules/absent.yml]
evaluation_interval: 15s
tests:
  - name: 'fires where no evenkeel is scraped'
    interval: 15s1ms # no sample lies on the edge of a window
    input_series:
      - series: 'evenkeel_build_info{version="1"}'
        values: '_ 1x38 _x80'
    alert_rule_test:
      - eval_time: 10m
        alertname: EvenkeelAbsent
        exp_alerts: []
      - eval_time: 19m
        alertname: EvenkeelAbsent
        exp_alerts:
          - exp_labels: {component: 'evenkeel', severity: 'critical'}
            exp_annotations:
              description: 'Prometheus has no current metrics of evenkeel. Alerts on Kafka clusters cannot fire.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md'
              summary: 'Kafka clusters are not monitored'
  - name: 'resolves'
    interval: 15s1ms # no sample lies on the edge of a window
    input_series:
      - series: 'evenkeel_build_info{version="1"}'
        values: '_ 1x238'
      - series: 'evenkeel_poll_timestamp_seconds{kafka_cluster="c"}'
        values: '_ 0+15x38 600x79 1800+15x79'
    alert_rule_test:
      - eval_time: 29m
        alertname: EvenkeelAbsent
        exp_alerts:
          - exp_labels: {component: 'evenkeel', kafka_cluster: 'c', severity: 'critical'}
            exp_annotations:
              description: 'Prometheus has no current metrics of evenkeel. Alerts on c cannot fire.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md'
              summary: 'c is not monitored'
      - eval_time: 31m
        alertname: EvenkeelAbsent
        exp_alerts:
          - exp_labels: {component: 'evenkeel', kafka_cluster: 'c', severity: 'critical'}
            exp_annotations:
              description: 'Prometheus has no current metrics of evenkeel. Alerts on c cannot fire.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md'
              summary: 'c is not monitored'
      - eval_time: 33m
        alertname: EvenkeelAbsent
        exp_alerts: []
