# Federated series get no staleness marker, so their last sample counts for five minutes.
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: a problem of one scrape
    interval: 1m
    input_series:
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="c", alert="KafkaNoController"}', values: '0'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", alertname="KafkaNoController"}) or vector(0)', eval_time: 3m, exp_samples: [{labels: '{}', value: 0}]}
  - name: a problem that lasts
    interval: 1m
    input_series:
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="c", alert="KafkaNoController"}', values: 0x5}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", alertname="KafkaNoController"}) or vector(0)', eval_time: 1m, exp_samples: [{labels: '{}', value: 1}]}
