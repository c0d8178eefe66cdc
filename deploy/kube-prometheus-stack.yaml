# Values for the kube-prometheus-stack chart that deliver evenkeel's alerts. See docs/alerts.md.
alertmanager:
  alertmanagerSpec: {secrets: [pager, chat]}
  config:
    templates: [/etc/alertmanager/config/*.tmpl]
    route:
      group_by: [namespace, kafka_cluster, alertname, failure]
      receiver: "null"
      routes:
        - {matchers: [alertname="Watchdog"], receiver: "null"}
        - {matchers: [severity="critical"], receiver: pager, group_interval: 1m}
        - {matchers: [severity="warning"], receiver: chat}
    inhibit_rules:
      - source_matchers: [severity="critical"]
        target_matchers: [severity=~"warning|info"]
        equal: [namespace, alertname, kafka_cluster, consumergroup, topic, failure]
      - source_matchers: [severity="warning"]
        target_matchers: [severity="info"]
        equal: [namespace, alertname, kafka_cluster, consumergroup, topic, failure]
      - source_matchers: [alertname="InfoInhibitor"]
        target_matchers: [severity="info"]
        equal: [namespace]
      - target_matchers: [alertname="InfoInhibitor"]
    receivers:
      - name: "null"
      - name: pager
        pagerduty_configs:
          - routing_key_file: /etc/alertmanager/secrets/pager/key
            description: '{{ template "evenkeel.title" . }}'
            details: {diagnosis: '{{ template "evenkeel.body" . }}'}
      - name: chat
        slack_configs:
          - api_url_file: /etc/alertmanager/secrets/chat/url
            channel: "#kafka"
            send_resolved: true
            title: '{{ template "evenkeel.slack.title" . }}'
            fallback: '{{ template "evenkeel.slack.title" . }}'
            title_link: '{{ .CommonAnnotations.problem_url }}'
            text: '{{ template "evenkeel.slack.text" . }}'
            mrkdwn_in: [pretext]    # keeps * and _ in names from formatting the text
