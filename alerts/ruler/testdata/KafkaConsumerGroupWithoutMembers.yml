rule_files: [rules/groups.yml]
evaluation_interval: 1m
tests:
  - name: 'resolves'
    interval: 15s1ms # no sample lies on the edge of a window
    input_series:
      - series: 'kafka_consumergroup_members{kafka_cluster="c",consumergroup="g"}'
        values: '_ 2x118 0x399 2x279'
      - series: 'kafka_consumergroup_lag_sum{kafka_cluster="c",consumergroup="g",topic="t"}'
        values: '_ 0x118 1+1x679'
      - series: 'kafka_consumergroup_last_commit_change_timestamp_seconds{kafka_cluster="c",consumergroup="g"}'
        values: '_ 1700x798'
      - series: 'kafka_consumergroup_lag_objective_seconds{kafka_cluster="c",consumergroup="g",severity="warning"}'
        values: '_ 300x798'
    alert_rule_test:
      - eval_time: 2h9m
        alertname: KafkaConsumerGroupWithoutMembers
        exp_alerts:
          - exp_labels: {component: 'consumers', consumergroup: 'g', kafka_cluster: 'c', severity: 'warning'}
            exp_annotations:
              description: 'Group g of c had members in the last day and has none now. Its lag grows.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWithoutMembers.md'
              summary: 'Consumer group g of c has no members'
      - eval_time: 2h14m
        alertname: KafkaConsumerGroupWithoutMembers
        exp_alerts:
          - exp_labels: {component: 'consumers', consumergroup: 'g', kafka_cluster: 'c', severity: 'warning'}
            exp_annotations:
              description: 'Group g of c had members in the last day and has none now. Its lag grows.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWithoutMembers.md'
              summary: 'Consumer group g of c has no members'
      - eval_time: 2h16m
        alertname: KafkaConsumerGroupWithoutMembers
        exp_alerts: []
  - name: 'resolves when its only member has been gone for a day'
    interval: 1m1ms # no sample lies on the edge of a window
    input_series:
      - series: 'kafka_consumergroup_members{kafka_cluster="c",consumergroup="g"}'
        values: '_ 1x58 0x1560'
      - series: 'kafka_consumergroup_lag_sum{kafka_cluster="c",consumergroup="g",topic="t"}'
        values: '_ 0x58 1+1x1560'
      - series: 'kafka_consumergroup_last_commit_change_timestamp_seconds{kafka_cluster="c",consumergroup="g"}'
        values: '_ 3500x1620'
      - series: 'kafka_consumergroup_lag_objective_seconds{kafka_cluster="c",consumergroup="g",severity="warning"}'
        values: '_ 300x1620'
    alert_rule_test:
      - eval_time: 20h
        alertname: KafkaConsumerGroupWithoutMembers
        exp_alerts:
          - exp_labels: {component: 'consumers', consumergroup: 'g', kafka_cluster: 'c', severity: 'warning'}
            exp_annotations:
              description: 'Group g of c had members in the last day and has none now. Its lag grows.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWithoutMembers.md'
              summary: 'Consumer group g of c has no members'
      - eval_time: 24h50m
        alertname: KafkaConsumerGroupWithoutMembers
        exp_alerts:
          - exp_labels: {component: 'consumers', consumergroup: 'g', kafka_cluster: 'c', severity: 'warning'}
            exp_annotations:
              description: 'Group g of c had members in the last day and has none now. Its lag grows.'
              runbook_url: 'https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/KafkaConsumerGroupWithoutMembers.md'
              summary: 'Consumer group g of c has no members'
      - eval_time: 25h10m
        alertname: KafkaConsumerGroupWithoutMembers
        exp_alerts: []
