rule_files: [rules/kafka.yml]
evaluation_interval: 15s
tests:
  - name: 'must not fire when evenkeel is started anew'
    interval: 15s1ms # no sample lies on the edge of a window
    input_series:
      - series: 'kafka_isr_shrinks_total{kafka_cluster="c",broker="1"}'
        values: '_ 900x122 0x235'
    alert_rule_test:
      - eval_time: 34m
        alertname: KafkaISRFlapping
        exp_alerts: []
      - eval_time: 50m
        alertname: KafkaISRFlapping
        exp_alerts: []
  - name: 'resolves some minutes after it was over'
    interval: 15s1ms # no sample lies on the edge of a window
    input_series:
      - series: 'kafka_isr_shrinks_total{kafka_cluster="c",broker="1"}'
        values: '_ 0x122 1x19 2x19 3x19 4x19 5x19 6x295'
    alert_rule_test:
      - eval_time: 1h
        alertname: KafkaISRFlapping
        exp_alerts:
          - exp_labels: {broker: '1', component: 'kafka', kafka_cluster: 'c', severity: 'warning'}
            exp_annotations:
              description: 'Replicas of broker 1 of c left the ISR 6 times in the last 30 minutes.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaISRFlapping.md'
              summary: 'Replicas of broker 1 of c leave the ISR repeatedly'
      - eval_time: 1h18m
        alertname: KafkaISRFlapping
        exp_alerts:
          - exp_labels: {broker: '1', component: 'kafka', kafka_cluster: 'c', severity: 'warning'}
            exp_annotations:
              description: 'Replicas of broker 1 of c left the ISR 4 times in the last 30 minutes.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaISRFlapping.md'
              summary: 'Replicas of broker 1 of c leave the ISR repeatedly'
      - eval_time: 1h45m
        alertname: KafkaISRFlapping
        exp_alerts: []
