apiVersion: 1
providers:
  - name: evenkeel
    folder: Kafka
    type: file
    allowUiUpdates: true
    options:
      path: /var/lib/grafana/dashboards/evenkeel # a directory with only the files dashboards/*.json
