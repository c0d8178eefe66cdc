# Alerts on ZooKeeper ensembles.
groups:
  - name: evenkeel-zookeeper
    rules:
      - alert: ZooKeeperQuorumLost
        expr: max by (kafka_cluster) (zk_ensemble_has_quorum) == 0
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical, component: zookeeper}
        annotations:
          summary: 'The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has no quorum'
          description: 'Kafka cannot elect leaders or change topics, and loses brokers whose sessions expire.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumLost.md

      - alert: ZooKeeperMultipleLeaders
        expr: max by (kafka_cluster) (zk_ensemble_leaders) > 1
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical, component: zookeeper}
        annotations:
          summary: 'The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has {{ $value }} leaders'
          description: 'The servers configured for {{ $labels.kafka_cluster }} belong to {{ $value }} ensembles with different data.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperMultipleLeaders.md

      # If no server reports the voting members, all configured servers that are not observers
      # count.
      - alert: ZooKeeperQuorumAtRisk
        expr: |
          max by (kafka_cluster) (zk_ensemble_serving_voters)
          <= on (kafka_cluster) floor((
            max by (kafka_cluster) (zk_ensemble_voters)
            or max by (kafka_cluster) (zk_ensemble_servers) - sum by (kafka_cluster) (max by (kafka_cluster, zk_server) (zk_server_mode{mode="observer"}))
          ) / 2) + 1
          and on (kafka_cluster) (
            max by (kafka_cluster) (zk_ensemble_voters)
            or max by (kafka_cluster) (zk_ensemble_servers) - sum by (kafka_cluster) (max by (kafka_cluster, zk_server) (zk_server_mode{mode="observer"}))
          ) >= 3
          and on (kafka_cluster) max by (kafka_cluster) (zk_ensemble_has_quorum) == 1
        for: 5m
        labels: {severity: warning, component: zookeeper}
        annotations:
          summary: 'The ZooKeeper ensemble of {{ $labels.kafka_cluster }} cannot lose another server'
          description: 'Only {{ $value }} voting servers of {{ $labels.kafka_cluster }} are available. If another one fails, there is no quorum.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumAtRisk.md

      # Latencies are no use here: servers report averages since their start.
      - alert: ZooKeeperSlow
        expr: |
          max by (kafka_cluster, zk_server) (min_over_time(zk_outstanding_requests[2m])) > 10 # threshold
        for: 5m
        labels: {severity: warning, component: zookeeper}
        annotations:
          summary: 'ZooKeeper server {{ $labels.zk_server }} of {{ $labels.kafka_cluster }} is slow'
          description: 'At least {{ $value }} requests are always queued in {{ $labels.zk_server }} of {{ $labels.kafka_cluster }}.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperSlow.md
