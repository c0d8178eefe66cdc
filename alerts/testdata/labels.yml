# The rules keep the label env.
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: a new instance has a label that the old one lacked
    interval: 1m
    input_series:
      - {series: 'evenkeel_build_info{instance="a"}', values: 1x10 stale}
      - {series: 'evenkeel_poll_timestamp_seconds{kafka_cluster="c", instance="a"}', values: 0+60x10 stale}
      - {series: 'evenkeel_build_info{instance="b"}', values: _x10 1x50}
      - {series: 'evenkeel_poll_timestamp_seconds{kafka_cluster="c", instance="b", env="prod"}', values: _x10 600+60x20 1800x29}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="EvenkeelAbsent"}) or vector(0)', eval_time: 25m, exp_samples: [{labels: '{}', value: 0}]}
      - {expr: 'count(ALERTS{alertname="EvenkeelAbsent", alertstate="firing", env="prod"})', eval_time: 50m, exp_samples: [{labels: '{}', value: 1}]}
