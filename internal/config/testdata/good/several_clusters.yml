# Several clusters, and every built key with a value of its own. The test sets
# EVENKEEL_TEST_HOST to k9.
clusters:
  - name: prod.eu-1
    kafka:
      brokers: ["[2001:db8::1]:9092", "${EVENKEEL_TEST_HOST}:9092"]
      listener: INTERNAL
    zookeeper:
      servers: &ensemble [zk1:2181, 10.0.0.2:2181]
      chroot: /kafka/eu
    poll: &fast {interval: 250ms, timeout: 1.5s}
    topics: {include: "^pay", exclude: "-test$", per_partition: false}
    groups:
      include: "a|b"
      exclude: "^x"
      per_partition: false
      watch: [billing, audit]
      objectives: [{match: "^pay", max_lag: 30s, severity: critical}, {max_lag: 1h}]
      quiet: "^probe-"
    rebalance: {lock_path: ""}
  - name: "0123"
    kafka:
    zookeeper:
      servers: *ensemble
      chroot: /kafka/$${us}
    poll: *fast
  - name: slow
    zookeeper: {servers: [zk9:2181]}
    poll: {interval: 1m}
  - name: hasty
    zookeeper: {servers: [zk9:2181]}
    poll: {interval: 5s}
state_file: /var/lib/evenkeel/state.json
web:
  external_url: https://evenkeel.example.org/prod/
