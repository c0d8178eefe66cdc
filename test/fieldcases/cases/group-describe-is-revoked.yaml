source: [own test]
about: A user with kafka_exporter's ACLs has opted out of topic configs, and loses DESCRIBE on groups. The groups vanish from the list, but are not deleted.
config: {kafka: {min_insync_replicas: 1}}
brokers: {1: {errors: {DescribeConfigs: 29}}}
describes: {topics: [""], groups: [""]}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups: {billing: {commits: {orders: {0: 100}}}}
polls: 8
every: 15s
status: healthy
then:
  - describes: {groups: []}
    polls: 8
    every: 2m
    status: warning
    alerts: [EvenkeelCollectorFailing]
    says: [any consumer groups]
  - describes: {groups: [""]}
    status: healthy
