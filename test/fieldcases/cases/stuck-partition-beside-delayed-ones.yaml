source: [IBM/sarama 2621]
about: >-
  One partition is stuck. Its member reads the two others as fast as they are written, but always about 20 seconds late, which is within
  the objective. Each of its commits there covers messages that are newer than those of the stuck partition.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{match: ".*", max_lag: 45s, severity: warning}]}}
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 100}, {replicas: [1], end: 100}, {replicas: [1], end: 100}]}}
groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 100, 1: 100, 2: 100}}}}
then:
  - {topics: {orders: {partitions: [{replicas: [1], end: 150}, {replicas: [1], end: 150}, {replicas: [1], end: 150}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 100, 1: 100, 2: 100}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 200}, {replicas: [1], end: 200}, {replicas: [1], end: 200}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 100, 1: 100, 2: 100}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 250}, {replicas: [1], end: 250}, {replicas: [1], end: 250}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 100, 1: 100, 2: 100}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 300}, {replicas: [1], end: 300}, {replicas: [1], end: 300}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 150, 1: 100, 2: 150}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 350}, {replicas: [1], end: 350}, {replicas: [1], end: 350}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 200, 1: 100, 2: 200}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 400}, {replicas: [1], end: 400}, {replicas: [1], end: 400}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 250, 1: 100, 2: 250}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 450}, {replicas: [1], end: 450}, {replicas: [1], end: 450}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 300, 1: 100, 2: 300}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 500}, {replicas: [1], end: 500}, {replicas: [1], end: 500}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 350, 1: 100, 2: 350}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 550}, {replicas: [1], end: 550}, {replicas: [1], end: 550}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 400, 1: 100, 2: 400}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 600}, {replicas: [1], end: 600}, {replicas: [1], end: 600}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 450, 1: 100, 2: 450}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 650}, {replicas: [1], end: 650}, {replicas: [1], end: 650}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 500, 1: 100, 2: 500}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 700}, {replicas: [1], end: 700}, {replicas: [1], end: 700}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 550, 1: 100, 2: 550}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 750}, {replicas: [1], end: 750}, {replicas: [1], end: 750}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 600, 1: 100, 2: 600}}}}, polls: 3}
  - {topics: {orders: {partitions: [{replicas: [1], end: 800}, {replicas: [1], end: 800}, {replicas: [1], end: 800}]}}, groups: {billing: {members: [{assigned: {orders: [0, 1, 2]}}], commits: {orders: {0: 650, 1: 100, 2: 650}}}}, polls: 3}
  - alerts: [KafkaConsumerGroupLagging]
    expect:
      kafka_consumergroup_status{status="slow"}: 1
    says: [a message that keeps failing, 'orders, partition 1: ', either stuck or waiting, restarting its member, client billing on host 192.0.2.1]
