rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: an alert gets its own diagnosis, although others are newer
    interval: 1m
    input_series:
      - {series: 'kafka_problem_start_timestamp_seconds{alert="KafkaConsumerGroupLagging", kafka_cluster="c", consumergroup="a\nb", severity="warning"}', values: 60x10}
      - series: >-
          kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging", kafka_cluster="c", consumergroup="a\nb",
          problem="P", reason="R", effects="E", action="A", problem_url="http://e/p", runbook_url="http://e/r"}
        values: 120x10
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{alert="KafkaGroupMembersMissing", kafka_cluster="c", consumergroup="a\nb"}', values: 180x10}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging", kafka_cluster="c", consumergroup="other"}', values: 180x10}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{alert="KafkaConsumerGroupLagging", kafka_cluster="c", consumergroup="a\nb", env="dev"}', values: 180x10}
    alert_rule_test:
      - alertname: KafkaConsumerGroupLagging
        eval_time: 10m
        exp_alerts:
          - exp_labels: {kafka_cluster: c, consumergroup: "a\nb", component: consumers, severity: warning}
            exp_annotations:
              problem: P
              reason: R
              effects: E
              action: A
              as_of: 1970-01-01 00:02:00 UTC
              problem_url: http://e/p
              runbook_url: http://e/r
              summary: Consumer group a b in cluster c is lagging
              description: >-
                Group a b in cluster c has unread messages that have been waiting longer than its lag objective allows. The lag does not match any recurring pattern that evenkeel has learned for the group.
                Since 1970-01-01 00:01:00 UTC.
  - name: the description has the diagnosis, although an instance of 0.6.0 has a newer one
    interval: 1m
    input_series:
      - {series: 'kafka_problem_start_timestamp_seconds{alert="KafkaNoController", kafka_cluster="c"}', values: 60x10}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController", kafka_cluster="c", explanation="P\nWhy: R", first_step="A\nRun: a"}', values: 120x10}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{alert="KafkaNoController", kafka_cluster="c", instance="old", runbook_url="http://e/r"}', values: 180x10}
    alert_rule_test:
      - alertname: KafkaNoController
        eval_time: 10m
        exp_alerts:
          - exp_labels: {kafka_cluster: c, component: kafka, severity: critical}
            exp_annotations:
              problem: ""
              reason: ""
              effects: ""
              action: ""
              as_of: 1970-01-01 00:03:00 UTC
              problem_url: ""
              runbook_url: http://e/r
              summary: Cluster c has no active controller
              description: |-
                P
                Why: R
                Do: A
                Run: a
                Since 1970-01-01 00:01:00 UTC.
