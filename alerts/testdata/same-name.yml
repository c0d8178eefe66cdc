rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: one of two clusters dies
    interval: 1m
    input_series:
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="a"}', values: 0x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="a"}', values: 0x60}
      - {series: 'evenkeel_cluster_known{kafka_cluster="default", instance="a", kafka_cluster_id="A", address="a:9092"}', values: 1x60}
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="default", instance="a", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_alert_firing{kafka_cluster="default", instance="a", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="b"}', values: 1x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="b"}', values: 0x60}
      - {series: 'evenkeel_cluster_known{kafka_cluster="default", instance="b", kafka_cluster_id="B", address="b:9092"}', values: 1x60}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", alertname="KafkaClusterUnreachable"}) or vector(0)', eval_time: 30m, exp_samples: [{labels: '{}', value: 1}]}
  - name: only the label cluster distinguishes them
    interval: 1m
    input_series:
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="a", cluster="source"}', values: 0x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="a", cluster="source"}', values: 0x60}
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="default", instance="a", cluster="source", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_alert_firing{kafka_cluster="default", instance="a", cluster="source", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="b", cluster="target"}', values: 1x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="b", cluster="target"}', values: 0x60}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", alertname="KafkaClusterUnreachable"}) or vector(0)', eval_time: 30m, exp_samples: [{labels: '{}', value: 1}]}
      - {expr: 'count(ALERTS{alertstate="firing", alertname="KafkaClusterUnreachable", cluster="source"}) or vector(0)', eval_time: 30m, exp_samples: [{labels: '{}', value: 1}]}
  - name: both clusters die
    interval: 1m
    input_series:
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="a"}', values: 0x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="a"}', values: 0x60}
      - {series: 'evenkeel_cluster_known{kafka_cluster="default", instance="a", kafka_cluster_id="A", address="a:9092"}', values: 1x60}
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="default", instance="a", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_alert_firing{kafka_cluster="default", instance="a", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="b"}', values: 0x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="b"}', values: 0x60}
      - {series: 'evenkeel_cluster_known{kafka_cluster="default", instance="b", kafka_cluster_id="B", address="b:9092"}', values: 1x60}
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="default", instance="b", kafka_cluster_id="B", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_alert_firing{kafka_cluster="default", instance="b", kafka_cluster_id="B", alert="KafkaClusterUnreachable"}', values: 60x60}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", alertname="KafkaClusterUnreachable"}) or vector(0)', eval_time: 30m, exp_samples: [{labels: '{}', value: 2}]}
  - name: the cluster of two instances dies
    interval: 1m
    input_series:
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="a"}', values: 0x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="a"}', values: 0x60}
      - {series: 'evenkeel_cluster_known{kafka_cluster="default", instance="a", kafka_cluster_id="A", address="a:9092"}', values: 1x60}
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="default", instance="a", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_alert_firing{kafka_cluster="default", instance="a", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="b"}', values: 0x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="b"}', values: 0x60}
      - {series: 'evenkeel_cluster_known{kafka_cluster="default", instance="b", kafka_cluster_id="A", address="a:9092"}', values: 1x60}
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="default", instance="b", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_alert_firing{kafka_cluster="default", instance="b", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", alertname="KafkaClusterUnreachable"}) or vector(0)', eval_time: 30m, exp_samples: [{labels: '{}', value: 1}]}
  - name: one of two instances cannot reach their cluster
    interval: 1m
    input_series:
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="a"}', values: 0x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="a"}', values: 0x60}
      - {series: 'evenkeel_cluster_known{kafka_cluster="default", instance="a", kafka_cluster_id="A", address="a:9092"}', values: 1x60}
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="default", instance="a", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_alert_firing{kafka_cluster="default", instance="a", kafka_cluster_id="A", alert="KafkaClusterUnreachable"}', values: 60x60}
      - {series: 'kafka_cluster_reachable{kafka_cluster="default", instance="b"}', values: 1x60}
      - {series: 'kafka_cluster_health{kafka_cluster="default", instance="b"}', values: 0x60}
      - {series: 'evenkeel_cluster_known{kafka_cluster="default", instance="b", kafka_cluster_id="A", address="a:9092"}', values: 1x60}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", alertname="KafkaClusterUnreachable"}) or vector(0)', eval_time: 30m, exp_samples: [{labels: '{}', value: 0}]}
  - name: one of two shards cannot read its groups
    interval: 1m
    input_series:
      - {series: 'evenkeel_shards{kafka_cluster="c", instance="a"}', values: 2x60}
      - {series: 'kafka_cluster_health{kafka_cluster="c", instance="a"}', values: 0x60}
      - {series: 'evenkeel_collector_success{kafka_cluster="c", instance="a", collector="lag"}', values: 1x60}
      - {series: 'kafka_problem_start_timestamp_seconds{kafka_cluster="c", instance="b", collector="lag", alert="EvenkeelCollectorFailing"}', values: 60x60}
      - {series: 'kafka_alert_firing{kafka_cluster="c", instance="b", collector="lag", alert="EvenkeelCollectorFailing"}', values: 60x60}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", alertname="EvenkeelCollectorFailing"}) or vector(0)', eval_time: 30m, exp_samples: [{labels: '{}', value: 1}]}
