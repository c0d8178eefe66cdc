# The rules are evaluated one minute in the past.
rule_files: [rules.yml]
evaluation_interval: 30s
tests:
  - name: an alert has its newest text until it resolves
    interval: 1m
    input_series:
      - {series: 'kafka_alert_firing{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR"}', values: 60x9 stale}
      - {series: 'kafka_alert_info{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", summary="A"}', values: 1x7 stale}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", explanation="A", first_step="Act.", problem_url="p/A", runbook_url="r/A"}', values: 1x7 stale}
      - {series: 'kafka_alert_info{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", summary="C"}', values: _x8 1 stale}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", explanation="C", first_step="Act.", problem_url="p/C", runbook_url="r/C"}', values: _x8 1 stale}
      - {series: 'kafka_alert_info{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", summary="B"}', values: _x9 1 stale}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", explanation="B", first_step="Act.", problem_url="p/B", runbook_url="r/B"}', values: _x9 1 stale}
      - {series: 'kafka_problem_figure{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", figure="Partitions"}', values: 3x7 stale 2 stale}
    alert_rule_test:
      - alertname: KafkaUnderMinISR
        eval_time: 7m
        exp_alerts:
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: prod}
            exp_annotations: {summary: A, description: "A\nPartitions: 3\nDo: Act.\nSince 1970-01-01 00:01:00 UTC.", problem_url: p/A, runbook_url: r/A}
      - alertname: KafkaUnderMinISR
        eval_time: 8m
        exp_alerts:
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: prod}
            exp_annotations: {summary: C, description: "C\nDo: Act.\nSince 1970-01-01 00:01:00 UTC.", problem_url: p/C, runbook_url: r/C}
      - alertname: KafkaUnderMinISR
        eval_time: 9m
        exp_alerts:
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: prod}
            exp_annotations: {summary: B, description: "B\nPartitions: 2\nDo: Act.\nSince 1970-01-01 00:01:00 UTC.", problem_url: p/B, runbook_url: r/B}
      - alertname: KafkaUnderMinISR
        eval_time: 13m
        exp_alerts:
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: prod}
            exp_annotations: {summary: B, description: "B\nPartitions: 2\nDo: Act.\nSince 1970-01-01 00:01:00 UTC.", problem_url: p/B, runbook_url: r/B}
      - alertname: KafkaUnderMinISR
        eval_time: 17m
        exp_alerts: []
  - name: an alert does not take the text of another cluster of the same name
    interval: 1m
    input_series:
      - {series: 'kafka_alert_firing{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR"}', values: 60x9 stale}
      - {series: 'kafka_alert_info{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", summary="A"}', values: 1x9 stale}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", explanation="A", first_step="Act.", problem_url="p/A", runbook_url="r/A"}', values: 1x9 stale}
      - {series: 'kafka_alert_firing{instance="b", env="test", kafka_cluster="c", alert="KafkaUnderMinISR"}', values: 61x20}
      - {series: 'kafka_alert_info{instance="b", env="test", kafka_cluster="c", alert="KafkaUnderMinISR", summary="B"}', values: 1x20}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{instance="b", env="test", kafka_cluster="c", alert="KafkaUnderMinISR", explanation="B", first_step="Act.", problem_url="p/B", runbook_url="r/B"}', values: 1x20}
    alert_rule_test:
      - alertname: KafkaUnderMinISR
        eval_time: 5m
        exp_alerts:
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: prod}
            exp_annotations: {summary: A, description: "A\nDo: Act.\nSince 1970-01-01 00:01:00 UTC.", problem_url: p/A, runbook_url: r/A}
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: test}
            exp_annotations: {summary: B, description: "B\nDo: Act.\nSince 1970-01-01 00:01:01 UTC.", problem_url: p/B, runbook_url: r/B}
      - alertname: KafkaUnderMinISR
        eval_time: 13m
        exp_alerts:
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: prod}
            exp_annotations: {summary: A, description: "A\nDo: Act.\nSince 1970-01-01 00:01:00 UTC.", problem_url: p/A, runbook_url: r/A}
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: test}
            exp_annotations: {summary: B, description: "B\nDo: Act.\nSince 1970-01-01 00:01:01 UTC.", problem_url: p/B, runbook_url: r/B}
  - name: the pod is replaced and forgets the start
    interval: 1m
    input_series:
      - {series: 'kafka_alert_firing{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR"}', values: 60x4 stale}
      - {series: 'kafka_alert_info{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", summary="A"}', values: 1x4 stale}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{instance="a", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", explanation="A", first_step="Act.", problem_url="p/A", runbook_url="r/A"}', values: 1x4 stale}
      - {series: 'kafka_alert_firing{instance="b", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR"}', values: _x7 300x9}
      - {series: 'kafka_alert_info{instance="b", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", summary="B"}', values: _x7 1x9}
      - {series: 'kafka_problem_diagnosis_timestamp_seconds{instance="b", env="prod", kafka_cluster="c", alert="KafkaUnderMinISR", explanation="B", first_step="Act.", problem_url="p/B", runbook_url="r/B"}', values: _x7 1x9}
    alert_rule_test:
      - alertname: KafkaUnderMinISR
        eval_time: 6m
        exp_alerts:
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: prod}
            exp_annotations: {summary: A, description: "A\nDo: Act.\nSince 1970-01-01 00:01:00 UTC.", problem_url: p/A, runbook_url: r/A}
      - alertname: KafkaUnderMinISR
        eval_time: 8m
        exp_alerts:
          - exp_labels: {alert: KafkaUnderMinISR, kafka_cluster: c, env: prod}
            exp_annotations: {summary: B, description: "B\nDo: Act.\nSince 1970-01-01 00:05:00 UTC.", problem_url: p/B, runbook_url: r/B}
