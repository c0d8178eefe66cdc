# A job runs every 36 hours, with an objective of 40 hours, as the runbook advises. It stops on day 9.
# Right: One alert, 40 hours after its last run (7d13h20m).
objectives: '[{match: app, max_lag: 40h, severity: warning}]'
topics: {orders: {rate: 10, retention: 30d}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 9d, app: reads for 20m each 36h from 1h}
  - {for: 2d, app: stopped}
restarts: 3d
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 9d5h25m, to: end}
