source: [own test]
about: A new user on a Kafka-compatible service has no ACL, so the lists of topics and groups are empty. That is not healthy.
brokers: {1: {release: redpanda}}
describes: {}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 8
every: 15s
status: warning
says: [any topics, "--cluster --topic '.' --group '.' && .* DescribeConfigs"]
never_says: [any consumer groups]
then:
  - describes: {cluster: true, topics: [""], groups: [""]}
    polls: 8
    every: 15s
    status: healthy
