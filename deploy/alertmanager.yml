# An example of an Alertmanager configuration for evenkeel's alerts, which need no inhibition
# rules. Replace the addresses of the receivers.
route:
  receiver: chat                  # warnings
  group_by: [kafka_cluster, cluster, kafka_cluster_id, alertname]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    # A team gets the alerts on its own consumer groups, one message for each group. Add a route
    # for each team. Labels of a cluster, such as env="prod", can be matched too.
    - matchers: [component="consumers", consumergroup=~"billing.*"]
      receiver: billing
      group_by: [kafka_cluster, cluster, kafka_cluster_id, alertname, consumergroup]
      routes:
        - {matchers: [severity="critical"], receiver: pager, group_wait: 10s, repeat_interval: 4h, continue: true}
        - {receiver: billing}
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
  # A webhook gets all annotations as JSON.
  - name: pager
    webhook_configs:
      - url: http://pager.example.org/alertmanager
  - name: chat
    slack_configs:
      - &message
        api_url: http://chat.example.org/kafka
        send_resolved: true
        title: &title '[{{ .Status | toUpper }}] {{ .CommonLabels.alertname }} in {{ .CommonLabels.kafka_cluster }}'
        # The default has the name of the consumer group, unescaped.
        fallback: *title
        title_link: '{{ .CommonAnnotations.problem_url }}'
        # Anybody can name a consumer group, so the characters that begin links and mentions in
        # Slack are escaped. Other receivers would show these escapes, also in commands. For them,
        # use {{ define "evenkeel.text" }}{{ . }}{{ end }} as the first line.
        text: |-
          {{ define "evenkeel.text" }}{{ . | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" }}{{ end }}
          {{- range .Alerts.Firing }}{{ with .Annotations }}
          *{{ template "evenkeel.text" or .problem .description }}*
          {{- with .as_of }} (as of {{ . }}){{ end }}
          {{- with .reason }}
          Why: {{ template "evenkeel.text" . }}{{ end }}
          {{- with .effects }}
          Effects: {{ template "evenkeel.text" . }}{{ end }}
          {{- with .action }}
          Do: {{ template "evenkeel.text" . }}{{ end }}
          {{ with .problem_url }}<{{ . }}|Status page> {{ end }}<{{ .runbook_url }}|Runbook>
          {{ end }}{{ end }}
          {{- range .Alerts.Resolved }}
          Resolved: {{ template "evenkeel.text" .Annotations.summary }}
          {{- end }}
  - name: billing
    slack_configs:
      - <<: *message
        api_url: http://chat.example.org/billing
  # For e-mail, use this receiver in a route. The default message has all annotations.
  - name: mail
    email_configs:
      - to: kafka@example.org
        from: alertmanager@example.org
        smarthost: mail.example.org:587
        send_resolved: true
  - name: deadmanssnitch
    webhook_configs:
      - url: http://deadman.example.org/evenkeel
        send_resolved: false
