# A consumer hangs about every second day. Three of ten outages are a week apart, and the last three are evenly spaced.
# Right: Each one alerts. Two series that arise by chance do not make each other a schedule.
topics: {t: {rate: 100, retention: 1w}}
groups: {app: {topics: [t]}}
steps:
  - {for: 2000m, app: reads}
  - {for: 90m, app: hangs}
  - {for: 2210m, app: reads}
  - {for: 60m, app: hangs}
  - {for: 3740m, app: reads}
  - {for: 120m, app: hangs}
  - {for: 1680m, app: reads}
  - {for: 70m, app: hangs}
  - {for: 2160m, app: reads}
  - {for: 75m, app: hangs}
  - {for: 3595m, app: reads}
  - {for: 110m, app: hangs}
  - {for: 1190m, app: reads}
  - {for: 65m, app: hangs}
  - {for: 2735m, app: reads}
  - {for: 100m, app: hangs}
  - {for: 2200m, app: reads}
  - {for: 80m, app: hangs}
  - {for: 2220m, app: reads}
  - {for: 95m, app: hangs}
  - {for: 2h, app: reads}
alerts:
  - {alert: KafkaConsumerGroupLagging app, from: 2020m, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 4320m, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 8120m, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 9920m, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 12150m, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 15820m, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 17120m, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 19920m, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 22220m, to: any}
  - {alert: KafkaConsumerGroupLagging app, from: 24520m, to: any}
