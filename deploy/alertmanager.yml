# An example of an Alertmanager configuration for evenkeel's alerts, which need no inhibition
# rules. Replace the receivers.
route:
  receiver: chat                  # warnings
  group_by: [kafka_cluster, cluster, kafka_cluster_id, alertname]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    - matchers: [severity="critical"]
      receiver: pager
      group_wait: 10s
      repeat_interval: 4h
    # Only evenkeel's own evaluator sends this alert, which always fires. The receiver must
    # notify you when it stops arriving.
    - matchers: [alertname="EvenkeelWatchdog"]
      receiver: deadmanssnitch
      group_wait: 0s
      group_interval: 1m
      repeat_interval: 5m

receivers:
  - name: pager
    webhook_configs:
      - url: http://pager.example.org/alertmanager
  - name: chat
    webhook_configs:
      - url: http://chat.example.org/alertmanager
  - name: deadmanssnitch
    webhook_configs:
      - url: http://deadman.example.org/evenkeel
        send_resolved: false
