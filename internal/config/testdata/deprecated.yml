# Every deprecated key.
clusters:
  - name: prod
    kafka:
      brokers: [k1:9092, k2:9092]
      version: 0.9.0.1
      flavour: kafka
    zookeeper:
      servers: [zk1:2181, zk2:2181, zk3:2181]
      auth: {scheme: digest}
      all_metrics: true
    groups:
      discover_from_offsets_topic: true
    rebalance:
      threshold: 0.10
      persist_for: 20m
      max_registrations_per_hour: 3
      slow_probe: {factor: 5, at_least: 100ms}
      broker_left: 10m
      cooldown: 10m
      max_runs_per_hour: 4
      max_partitions_per_minute: 600
      max_brokers_down: auto
      max_under_replicated: auto
      max_reassigning: 500
      ping_pong: {within: 30m, times: 2}
alerts:
  external_labels: {dc: eu}
