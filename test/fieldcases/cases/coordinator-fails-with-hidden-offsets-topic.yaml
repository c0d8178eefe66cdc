source: [apache/kafka 20907]
about: >-
  A coordinator fails to load a group, and ACLs hide the offsets topic. Nothing shows which broker is to blame, but the group
  stays and an alert names it. While a broker is down, the group may only be waiting for that broker.
describes: {cluster: true, topics: [orders], groups: [""]}
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders: {partitions: [{replicas: [1, 2], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [1, 2, 3]}]}
groups:
  billing: {coordinator: 1, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
polls: 3
then:
  - brokers: {3: {state: down}}
    groups: {billing: {coordinator: 3, unlisted: true, error: 16}}
    polls: 4
    every: 1m
    never_says: [acts as the coordinator]
  - brokers: {3: {}}
    polls: 15
    every: 1m
    status: warning
    alerts: [EvenkeelCollectorFailing]
    says: [no broker acts as the coordinator of group billing]
    expect:
      kafka_consumergroup_status{consumergroup="billing",status="unknown"}: 1
  - groups: {billing: {coordinator: 2, unlisted: true, state: Dead}}
    polls: 2
    status: healthy
    expect:
      kafka_consumergroup_status{consumergroup="billing"}: absent
