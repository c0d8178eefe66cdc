source: [own test]
about: Without DESCRIBE on the cluster or on any group, the list of groups is empty instead of an error.
zookeeper: {z1: {mode: standalone}}
brokers: {1: {log_dirs: {/data: {total: 1000, free: 900}}}}
describes: {topics: [""]}
groups: {billing: {commits: {orders: {0: 100}}}}
topics:
  __consumer_offsets: {partitions: [{replicas: [1], end: 5000}]}
  orders: {partitions: [{replicas: [1], end: 100}]}
polls: 8
every: 15s
status: warning
says: [any consumer groups]
then:
  - describes: {groups: [""]}
    status: healthy
