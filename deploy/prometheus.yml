# An example of how a Prometheus server scrapes evenkeel and evaluates its rules.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - /etc/prometheus/rules/evenkeel-*.yml # evenkeel rules --output=/etc/prometheus/rules
  # With the Debian package, use this instead: /usr/share/evenkeel/short-rules.yml
scrape_configs:
  - job_name: evenkeel
    static_configs:
      - targets: [evenkeel:9308]
alerting:
  alertmanagers:
    - static_configs:
        - targets: [alertmanager:9093]
