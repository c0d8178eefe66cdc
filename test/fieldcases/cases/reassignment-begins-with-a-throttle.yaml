source: [cruise-control-for-kafka/cruise-control 1511]
about: >-
  The tool sets a throttle and starts a reassignment right after evenkeel has read the configs, and while another topic still has
  a list of throttled replicas. The first note must not say that there is no throttle.
brokers:
  1: {log_dirs: {/data: {total: 9000, free: 8000, topics: {archive: 600}}}}
  2: {log_dirs: {/data: {total: 9000, free: 8000, topics: {archive: 600}}}}
  3: {log_dirs: {/data: {total: 9000, free: 9000}}}
topics:
  archive: {partitions: [{replicas: [1, 2], end: 400}]}
  old:
    configs: {follower.replication.throttled.replicas: "0:2"}
    partitions: [{replicas: [1, 2], end: 400}]
never_says: [reassignment is]
then:
  - brokers:
      3: {configs: {follower.replication.throttled.rate: "1000000"}, log_dirs: {/data: {total: 9000, free: 9000}}}
    topics:
      archive:
        configs: {follower.replication.throttled.replicas: "0:3"}
        partitions: [{replicas: [1, 3, 2], isr: [1, 2], adding: [3], removing: [2], end: 400}]
    status: healthy
    says: ['topic archive to broker 3, throttled to 1(\.0)? MB/s', '600 MB of 600 MB left']
    never_says: [should finish]
  - polls: 10
    every: 15s
  - brokers:
      3: {configs: {follower.replication.throttled.rate: "1000000"}, log_dirs: {/data: {total: 9000, free: 8900, topics: {archive: 100}}}}
    polls: 10
    every: 15s
    says: ['500 MB of 600 MB left to copy; the copy should finish at about']
    expect:
      kafka_broker_reassignment_remaining_bytes{broker="3"}: 500000000
      kafka_broker_reassignment_remaining_bytes{broker="1"}: absent
  - topics:
      archive: {partitions: [{replicas: [1, 3, 2], isr: [1, 2], adding: [3], removing: [2], end: 400}]}
    polls: 10
    every: 15s
    says: [to broker 3 without a throttle]
  - topics:
      archive: {partitions: [{replicas: [1, 3], end: 400}]}
    never_says: [reassignment is]
    expect:
      kafka_broker_reassignment_remaining_bytes: absent
