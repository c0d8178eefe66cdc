# Alerts on ZooKeeper ensembles.
groups:
  - name: evenkeel-zookeeper
    rules:
      - alert: ZooKeeperQuorumLost
        expr: max by (kafka_cluster) (zk_ensemble_has_quorum) == 0
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical, component: zookeeper, kind: symptom}
        annotations:
          summary: 'The ZooKeeper ensemble of {{ $labels.kafka_cluster }} has no quorum'
          description: 'Kafka goes on with what it has, but can elect no leader and change nothing; brokers whose sessions expire are lost.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumLost.md

      - alert: ZooKeeperMultipleLeaders
        expr: max by (kafka_cluster) (zk_ensemble_leaders) > 1
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical, component: zookeeper, kind: symptom}
        annotations:
          summary: '{{ $value }} ZooKeeper servers of {{ $labels.kafka_cluster }} say that they lead'
          description: 'Servers that are configured for {{ $labels.kafka_cluster }} belong to {{ $value }} ensembles: what is written to one is not seen in the other.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperMultipleLeaders.md

      # Where no server tells who votes, all that are configured and do not say that they are
      # observers are taken for voters.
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
        labels: {severity: warning, component: zookeeper, kind: cause}
        annotations:
          summary: 'The ZooKeeper ensemble of {{ $labels.kafka_cluster }} cannot lose another server'
          description: 'Only {{ $value }} voting servers serve in the ensemble of {{ $labels.kafka_cluster }}: one less, and there is no quorum.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperQuorumAtRisk.md

      # Requests that wait now: the latencies that servers tell are averages since their start.
      - alert: ZooKeeperSlow
        expr: max by (kafka_cluster, zk_server) (min_over_time(zk_outstanding_requests[2m])) > 10
        for: 5m
        labels: {severity: warning, component: zookeeper, kind: cause}
        annotations:
          summary: 'ZooKeeper server {{ $labels.zk_server }} of {{ $labels.kafka_cluster }} is slow'
          description: 'At least {{ $value }} requests have waited all the time in {{ $labels.zk_server }} of {{ $labels.kafka_cluster }}.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/ZooKeeperSlow.md
