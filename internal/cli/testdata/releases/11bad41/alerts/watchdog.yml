# Only for evenkeel's own evaluator.
groups:
  - name: evenkeel-watchdog
    rules:
      - alert: EvenkeelWatchdog
        expr: vector(1)
        labels: {severity: none, component: evenkeel}
        annotations:
          summary: 'Alerts of evenkeel are delivered'
          description: 'This alert always fires. Send it to a service that notifies you when it stops arriving.'
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/alerts/runbooks/EvenkeelWatchdog.md
