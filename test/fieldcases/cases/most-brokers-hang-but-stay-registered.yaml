source: [confluentinc/librdkafka 2273]
about: >
  Five of seven brokers stop answering at once, but stay registered, so no leader moves. Producers time out on
  five of seven partitions, and these receive no messages. Had the brokers died, this would page. It must not stay a warning.
brokers: {1: {}, 2: {}, 3: {}, 4: {}, 5: {}, 6: {}, 7: {}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [2, 3, 4], end: 100}, {replicas: [3, 4, 5], end: 100}, {replicas: [4, 5, 6], end: 100}, {replicas: [5, 6, 7], end: 100}, {replicas: [6, 7, 1], end: 100}, {replicas: [7, 1, 2], end: 100}]}}
status: healthy
then:
  - brokers: {3: {state: hanging}, 4: {state: hanging}, 5: {state: hanging}, 6: {state: hanging}, 7: {state: hanging}}
    polls: 40
    every: 1m
    status: critical
    alerts: [KafkaManyBrokersDown]
    says: ["5 of 7 brokers are not responding", "evenkeel's own network", "5 partitions have no reachable leader"]
    never_says: ["are down", "Start "]
