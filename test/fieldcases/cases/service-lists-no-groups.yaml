source: [evenkeel docs/reference/releases.md]
about: A service lacks ListGroups. The problem names both ways out.
brokers: {1: {errors: {ListGroups: 35}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
groups:
  billing:
    members: [{subscribed: [orders], assigned: {orders: [0]}}]
    commits: {orders: {0: 100}}
status: warning
says: [groups.watch, groups.exclude]
