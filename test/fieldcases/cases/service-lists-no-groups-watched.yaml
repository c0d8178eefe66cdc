source: [evenkeel docs/reference/releases.md]
about: A service lacks ListGroups, and the configuration names the groups.
config: {groups: {watch: [billing]}}
brokers: {1: {errors: {ListGroups: 35}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups:
  billing:
    members: [{subscribed: [orders], assigned: {orders: [0]}}]
    commits: {orders: {0: 100}}
status: healthy
alerts: []
expect:
  kafka_consumergroup_lag_sum: 0
  kafka_consumergroup_members: absent
