rule_files: [rules/kafka.yml]
evaluation_interval: 15s
tests:
  - name: 'fires for logs that were cut'
    interval: 15s1ms # no sample lies on the edge of a window
    input_series:
      - series: 'kafka_unclean_leader_elections_total{kafka_cluster="c"}'
        values: '_ 0x158'
      - series: 'kafka_log_truncations_total{kafka_cluster="c",topic="t"}'
        values: '_ 0x38 1x119'
      - series: 'kafka_log_truncations_total{kafka_cluster="c",topic="u"}'
        values: '_ 0x38 2x119'
      - series: 'kafka_log_truncations_total{kafka_cluster="c",topic="v"}'
        values: '_ 0x158'
    alert_rule_test:
      - eval_time: 11m
        alertname: KafkaUncleanElection
        exp_alerts:
          - exp_labels: {component: 'kafka', kafka_cluster: 'c', severity: 'critical'}
            exp_annotations:
              description: 'In the last 15 minutes, c elected a leader from outside the ISR, or the end offset of a partition decreased. Topics: t u'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElection.md'
              summary: 'Messages were lost in c'
  - name: 'resolves when it has been told for a while'
    interval: 15s1ms # no sample lies on the edge of a window
    input_series:
      - series: 'kafka_unclean_leader_elections_total{kafka_cluster="c"}'
        values: '_ 0x38 1x119'
    alert_rule_test:
      - eval_time: 24m
        alertname: KafkaUncleanElection
        exp_alerts:
          - exp_labels: {component: 'kafka', kafka_cluster: 'c', severity: 'critical'}
            exp_annotations:
              description: 'In the last 15 minutes, c elected a leader from outside the ISR, or the end offset of a partition decreased.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaUncleanElection.md'
              summary: 'Messages were lost in c'
      - eval_time: 26m
        alertname: KafkaUncleanElection
        exp_alerts: []
