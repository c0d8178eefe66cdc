# Two instances of evenkeel watch the same cluster. The offsets of partition 1 of topic partial are unknown.
rule_files: [rules.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - {series: 'evenkeel_collector_success{kafka_cluster="c",collector="lag"}', values: '1 0'}
      - {series: 'evenkeel_collector_success{kafka_cluster="c",collector="isr"}', values: '1 1'}
      - {series: 'kafka_broker_info{kafka_cluster="c",broker="1",id="1",address="k1:9092"}', values: '1 1'}
      - {series: 'kafka_cluster_info{kafka_cluster="c",cluster_id="x",version="3.9",mode="kraft",instance="a"}', values: '1 1'}
      - {series: 'kafka_cluster_info{kafka_cluster="c",cluster_id="x",version="3.9",mode="kraft",instance="b"}', values: '1 1'}
      - {series: 'kafka_brokers{kafka_cluster="c",instance="a"}', values: '3 3'}
      - {series: 'kafka_brokers{kafka_cluster="c",instance="b"}', values: '3 2'}
      - {series: 'kafka_consumergroup_state{kafka_cluster="c",consumergroup="g",state="Stable"}', values: '1 1'}
      - {series: 'kafka_consumergroup_state{kafka_cluster="c",consumergroup="h",state="Empty"}', values: '1 1'}
      - {series: 'kafka_consumergroup_members{kafka_cluster="c",consumergroup="g"}', values: '4 4'}
      - {series: 'kafka_consumergroup_idle_members{kafka_cluster="c",consumergroup="g"}', values: '1 1'}
      - {series: 'kafka_consumergroup_lag_sum{kafka_cluster="c",consumergroup="g",topic="t"}', values: '3 3'}
      - {series: 'kafka_consumergroup_current_offset_sum{kafka_cluster="c",consumergroup="g",topic="t"}', values: '27 27'}
      - {series: 'kafka_consumergroup_lag{kafka_cluster="c",consumergroup="g",topic="t",partition="0"}', values: '3 3'}
      - {series: 'kafka_topic_partitions{kafka_cluster="c",topic="t"}', values: '2 2'}
      - {series: 'kafka_topic_current_offset{kafka_cluster="c",topic="t"}', values: '30 30'}
      - {series: 'kafka_topic_oldest_offset{kafka_cluster="c",topic="t"}', values: '3 3'}
      - {series: 'kafka_topic_partition_current_offset{kafka_cluster="c",topic="t",partition="1"}', values: '20 20'}
      - {series: 'kafka_topic_partition_oldest_offset{kafka_cluster="c",topic="t",partition="1"}', values: '2 2'}
      - {series: 'kafka_broker_log_dir_size_bytes{kafka_cluster="c",broker="1",log_dir="/a"}', values: '10 10'}
      - {series: 'kafka_broker_log_dir_size_bytes{kafka_cluster="c",broker="1",log_dir="/b"}', values: '5 5'}
      - {series: 'kafka_topic_size_bytes{kafka_cluster="c",topic="t"}', values: '12 12'}
    promql_expr_test:
      - expr: kminion_kafka_broker_log_dir_size_total_bytes
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_broker_log_dir_size_total_bytes{kafka_cluster="c",broker_id="1"}', value: 15}]
      - expr: kminion_kafka_topic_log_dir_size_total_bytes
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_topic_log_dir_size_total_bytes{kafka_cluster="c",topic_name="t"}', value: 12}]
      - expr: kminion_exporter_up
        eval_time: 0s
        exp_samples: [{labels: 'kminion_exporter_up{kafka_cluster="c"}', value: 1}]
      - expr: kminion_exporter_up
        eval_time: 15s
        exp_samples: [{labels: 'kminion_exporter_up{kafka_cluster="c"}', value: 0}]
      - expr: kminion_kafka_broker_info
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_broker_info{kafka_cluster="c",broker_id="1",address="k1",port="9092"}', value: 1}]
      - expr: kminion_kafka_cluster_info
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_cluster_info{kafka_cluster="c",cluster_id="x",cluster_version="3.9",broker_count="3"}', value: 1}]
      - expr: kminion_kafka_consumer_group_info
        eval_time: 15s
        exp_samples:
          - {labels: 'kminion_kafka_consumer_group_info{kafka_cluster="c",group_id="g",state="Stable"}', value: 1}
          - {labels: 'kminion_kafka_consumer_group_info{kafka_cluster="c",group_id="h",state="Empty"}', value: 0}
      - expr: kminion_kafka_consumer_group_members
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_consumer_group_members{kafka_cluster="c",group_id="g"}', value: 4}]
      - expr: kminion_kafka_consumer_group_empty_members
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_consumer_group_empty_members{kafka_cluster="c",group_id="g"}', value: 1}]
      - expr: kminion_kafka_consumer_group_topic_lag
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_consumer_group_topic_lag{kafka_cluster="c",group_id="g",topic_name="t"}', value: 3}]
      - expr: kminion_kafka_consumer_group_topic_offset_sum
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_consumer_group_topic_offset_sum{kafka_cluster="c",group_id="g",topic_name="t"}', value: 27}]
      - expr: kminion_kafka_consumer_group_topic_partition_lag
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_consumer_group_topic_partition_lag{kafka_cluster="c",group_id="g",topic_name="t",partition_id="0"}', value: 3}]
      - expr: kminion_kafka_topic_info{topic_name="t"}
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_topic_info{kafka_cluster="c",topic_name="t",partition_count="2"}', value: 1}]
      - expr: kminion_kafka_topic_high_water_mark_sum
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_topic_high_water_mark_sum{kafka_cluster="c",topic_name="t"}', value: 30}]
      - expr: kminion_kafka_topic_low_water_mark_sum
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_topic_low_water_mark_sum{kafka_cluster="c",topic_name="t"}', value: 3}]
      - expr: kminion_kafka_topic_partition_high_water_mark{topic_name="t",partition_id="1"}
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_topic_partition_high_water_mark{kafka_cluster="c",topic_name="t",partition_id="1"}', value: 20}]
      - expr: kminion_kafka_topic_partition_low_water_mark{topic_name="t",partition_id="1"}
        eval_time: 15s
        exp_samples: [{labels: 'kminion_kafka_topic_partition_low_water_mark{kafka_cluster="c",topic_name="t",partition_id="1"}', value: 2}]
