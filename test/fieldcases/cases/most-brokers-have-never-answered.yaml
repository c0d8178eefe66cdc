source: [confluentinc/librdkafka 2273]
about: >
  evenkeel has never reached two of three registered brokers. A firewall or a wrong listener is more likely than an
  outage that began before the first poll, so this is no page.
brokers: {1: {}, 2: {state: hanging}, 3: {state: hanging}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [2, 3, 1], end: 100}, {replicas: [3, 1, 2], end: 100}]}}
polls: 4
every: 1m
status: warning
alerts: [KafkaBrokerUnreachable]
