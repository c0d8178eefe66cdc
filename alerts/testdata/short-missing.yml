# evenkeel is being scraped, but its alerts may not arrive.
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - name: no alert is stored
    interval: 1m
    input_series:
      - &running {series: evenkeel_build_info, values: 1x10}
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 13x10}
      - {series: 'kafka_alerts{instance="b", team="kafka", kafka_cluster="c"}', values: 13x10}
    alert_rule_test: &dropped
      - alertname: EvenkeelAbsent
        eval_time: 8m
        exp_alerts:
          - exp_labels: {kafka_cluster: c, team: kafka, component: evenkeel, severity: critical, dropped: kafka_alert_firing}
            exp_annotations:
              summary: Cluster c is not being monitored
              description: Alerts are firing, but a series limit or an allow-list drops kafka_alert_firing.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
  - name: the store reaches its limit after the first alert
    interval: 1m
    input_series:
      - *running
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 1x3 2x6}
      - {series: 'kafka_alert_firing{instance="a", team="kafka", kafka_cluster="c", alert="KafkaBrokerDown", broker="1"}', values: 1x10}
    alert_rule_test: *dropped
  - name: only the alerts of another shard and another cluster are stored
    interval: 1m
    input_series:
      - *running
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 1x10}
      - {series: 'kafka_alert_firing{instance="a", team="kafka", kafka_cluster="d", alert="KafkaBrokerDown", broker="1"}', values: 1x10}
      - {series: 'kafka_alerts{instance="b", team="kafka", kafka_cluster="c"}', values: 1x10}
      - {series: 'kafka_alert_firing{instance="b", team="kafka", kafka_cluster="c", alert="KafkaBrokerDown", broker="1"}', values: 1x10}
    alert_rule_test: *dropped
  - name: replicas have different alerts, and one has a configured label
    interval: 1m
    input_series:
      - *running
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 2x10}
      - {series: 'kafka_alert_firing{instance="a", team="kafka", kafka_cluster="c", alert="KafkaBrokerDown", broker="1"}', values: 1x10}
      - {series: 'kafka_alert_firing{instance="a", team="storage", kafka_cluster="c", alert="KafkaBrokerDown", broker="2"}', values: 1x10}
      - {series: 'kafka_alerts{instance="b", team="kafka", kafka_cluster="c"}', values: 1x10}
      - {series: 'kafka_alert_firing{instance="b", team="kafka", kafka_cluster="c", alert="KafkaBrokerDown", broker="1"}', values: 1x10}
      - {series: 'kafka_alerts{instance="c", team="kafka", kafka_cluster="c"}', values: 0x10}
    alert_rule_test: &quiet [{alertname: EvenkeelAbsent, eval_time: 8m, exp_alerts: []}]
  - name: an alert arrives late, and its instance restarts
    interval: 1m
    input_series:
      - *running
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 1x3 stale 0 1x4}
      - {series: 'kafka_alert_firing{instance="a", team="kafka", kafka_cluster="c", alert="KafkaBrokerDown", broker="1"}', values: _ 1x2 stale _ 1x4}
    alert_rule_test: *quiet
  - name: all replicas are too old
    interval: 1m
    input_series:
      - *running
      - {series: 'evenkeel_poll_timestamp_seconds{instance="a", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'evenkeel_poll_timestamp_seconds{instance="b", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'evenkeel_poll_timestamp_seconds{instance="c", team="kafka", kafka_cluster="d"}', values: 0+60x10}
      - {series: 'kafka_alerts{instance="c", team="kafka", kafka_cluster="d"}', values: 0x10}
    alert_rule_test: &old
      - alertname: EvenkeelAbsent
        eval_time: 8m
        exp_alerts:
          - exp_labels: {kafka_cluster: c, team: kafka, component: evenkeel, severity: critical}
            exp_annotations:
              summary: Cluster c is not being monitored
              description: Prometheus has no current metrics from evenkeel or one of its shards, or evenkeel is too old for these rules. Other alerts cannot fire.
              runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelAbsent.md
  - name: one replica is too old, and has another target label
    interval: 1m
    input_series:
      - *running
      - {series: 'evenkeel_poll_timestamp_seconds{instance="a", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 0x10}
      - {series: 'evenkeel_cluster_known{instance="a", team="kafka", kafka_cluster="c", kafka_cluster_id="A"}', values: 1x10}
      - {series: 'evenkeel_poll_timestamp_seconds{instance="b", team="kafka", kafka_cluster="c", version="0.7.0"}', values: 0+60x10}
      - {series: 'evenkeel_cluster_known{instance="b", team="kafka", kafka_cluster="c", kafka_cluster_id="A"}', values: 1x10}
    alert_rule_test: *quiet
  - name: the polls of the new replica have stopped
    interval: 1m
    input_series:
      - *running
      - {series: 'evenkeel_poll_timestamp_seconds{instance="a", team="kafka", kafka_cluster="c"}', values: 0x10}
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 0x10}
      - {series: 'evenkeel_poll_timestamp_seconds{instance="b", team="kafka", kafka_cluster="c"}', values: 0+60x10}
    alert_rule_test: *old
  - name: the new instance monitors another cluster of the same name
    interval: 1m
    input_series:
      - *running
      - {series: 'evenkeel_poll_timestamp_seconds{instance="a", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 0x10}
      - {series: 'evenkeel_cluster_known{instance="a", team="kafka", kafka_cluster="c", kafka_cluster_id="A"}', values: 1x10}
      - {series: 'evenkeel_poll_timestamp_seconds{instance="b", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'evenkeel_cluster_known{instance="b", team="kafka", kafka_cluster="c", kafka_cluster_id="B"}', values: 1x10}
    alert_rule_test: *old
  - name: one shard is too old
    interval: 1m
    input_series:
      - *running
      - {series: 'evenkeel_poll_timestamp_seconds{instance="a", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'evenkeel_shard_info{instance="a", team="kafka", kafka_cluster="c", shard="0"}', values: 1x10}
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 0x10}
      - {series: 'kafka_cluster_health{instance="a", team="kafka", kafka_cluster="c", shard="0"}', values: 0x10}
      - {series: 'evenkeel_poll_timestamp_seconds{instance="b", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'evenkeel_shard_info{instance="b", team="kafka", kafka_cluster="c", shard="1"}', values: 1x10}
    alert_rule_test: *old
  - name: one replica of a shard is too old
    interval: 1m
    input_series:
      - *running
      - {series: 'evenkeel_poll_timestamp_seconds{instance="a", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'evenkeel_shard_info{instance="a", team="kafka", kafka_cluster="c", shard="0"}', values: 1x10}
      - {series: 'kafka_alerts{instance="a", team="kafka", kafka_cluster="c"}', values: 0x10}
      - {series: 'kafka_cluster_health{instance="a", team="kafka", kafka_cluster="c", shard="0"}', values: 0x10}
      - {series: 'evenkeel_poll_timestamp_seconds{instance="b", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'evenkeel_shard_info{instance="b", team="kafka", kafka_cluster="c", shard="1"}', values: 1x10}
      - {series: 'evenkeel_poll_timestamp_seconds{instance="c", team="kafka", kafka_cluster="c"}', values: 0+60x10}
      - {series: 'evenkeel_shard_info{instance="c", team="kafka", kafka_cluster="c", shard="1"}', values: 1x10}
      - {series: 'kafka_alerts{instance="c", team="kafka", kafka_cluster="c"}', values: 0x10}
      - {series: 'kafka_cluster_health{instance="c", team="kafka", kafka_cluster="c", shard="1"}', values: 0x10}
    alert_rule_test: *quiet
