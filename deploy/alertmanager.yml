# An example of an Alertmanager configuration for evenkeel's alerts, which need no inhibition
# rules. Replace the addresses of the receivers, and copy evenkeel.tmpl next to this file.
templates: [evenkeel.tmpl]

route:
  receiver: chat                  # warnings
  group_by: [kafka_cluster, cluster, kafka_cluster_id, alertname, failure]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    # A team gets one message per consumer group or topic that it owns. Add a route for each of
    # the owners in evenkeel's configuration. Cluster labels, such as env="prod", can be matched too.
    - matchers: [owner="billing"]
      receiver: billing
      group_by: [kafka_cluster, cluster, kafka_cluster_id, alertname, consumergroup, topic, failure]
      routes:
        - {matchers: [severity="critical"], receiver: pager, group_wait: 10s, group_interval: 1m, repeat_interval: 4h, continue: true}
        - {receiver: billing}
    - matchers: [severity="critical"]
      receiver: pager
      group_wait: 10s
      # "Resolved" waits for up to one group_interval. An unchanged page is only sent again after repeat_interval.
      group_interval: 1m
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
        title: '{{ template "evenkeel.slack.title" . }}'
        fallback: '{{ template "evenkeel.slack.title" . }}'
        title_link: '{{ .CommonAnnotations.problem_url }}'
        text: '{{ template "evenkeel.slack.text" . }}'
        mrkdwn_in: [pretext]    # keeps * and _ in names from formatting the text
  - name: billing
    slack_configs:
      - <<: *message
        api_url: http://chat.example.org/billing
  # For email, PagerDuty or Microsoft Teams, use one of these receivers in a route.
  - name: mail
    email_configs:
      - to: kafka@example.org
        from: alertmanager@example.org
        smarthost: mail.example.org:587
        send_resolved: true
        headers: {Subject: '{{ template "evenkeel.title" . }}'}
        html: '{{ template "evenkeel.email.html" . }}'
  - name: pagerduty
    pagerduty_configs:
      - routing_key: YOUR_INTEGRATION_KEY
        description: '{{ template "evenkeel.title" . }}'
        details: {diagnosis: '{{ template "evenkeel.body" . }}'}
  # Teams requires Alertmanager 0.28 or later.
  # - name: teams
  #   msteamsv2_configs:
  #     - webhook_url: http://teams.example.org/teams
  #       title: '{{ template "evenkeel.teams.title" . }}'
  #       text: '{{ template "evenkeel.teams.text" . }}'
  - name: deadmanssnitch
    webhook_configs:
      - url: http://deadman.example.org/evenkeel
        send_resolved: false
