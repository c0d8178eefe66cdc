source: [own test]
about: With kafka_exporter's two ACLs, only the topic configs cause a warning, with or without groups.
kraft: false
brokers: {1: {log_dirs: {/data: {total: 1000, free: 900}}, errors: {DescribeConfigs: 29}}}
describes: {topics: [""], groups: [""]}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 8
every: 15s
alerts: [EvenkeelCollectorFailing]
expect:
  kafka_problem_start_timestamp_seconds{collector="configs"}: present
  kafka_problem_start_timestamp_seconds{collector!="configs"}: absent
then:
  - groups: {billing: {commits: {orders: {0: 100}}}}
    polls: 8
    every: 15s
    expect:
      kafka_problem_start_timestamp_seconds{collector="configs"}: present
      kafka_problem_start_timestamp_seconds{collector!="configs"}: absent
