# The rules keep the cluster's owner label.
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: the owner of a group replaces that of the cluster, and the delay applies to both
    interval: 1m
    input_series:
      - {series: 'kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing", kafka_cluster="c", consumergroup="a", owner="ops"}', values: 60x6}
      - {series: 'kafka_problem_start_timestamp_seconds{alert="KafkaGroupMembersMissing", kafka_cluster="c", consumergroup="b", owner="ops"}', values: 60x6}
      - {series: 'kafka_consumergroup_owner_info{kafka_cluster="c", consumergroup="a", kafka_owner="billing", owner="ops"}', values: 1x6}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="KafkaGroupMembersMissing"}', eval_time: 5m, exp_samples: []}
      - expr: count by (consumergroup, owner) (ALERTS{alertname="KafkaGroupMembersMissing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{consumergroup="a", owner="billing"}', value: 1}
          - {labels: '{consumergroup="b", owner="ops"}', value: 1}
