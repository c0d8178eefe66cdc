source: [own test]
about: >-
  __consumer_offsets has been given a second partition, but running brokers still map groups to the first one. Broker 1 therefore
  denies being the coordinator of a deleted group whose name maps to its partition. Broker 2 calls it dead, so the group goes.
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders: {partitions: [{replicas: [1, 2, 3], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [2, 1, 3]}, {replicas: [1, 2, 3]}]}
groups:
  a: {coordinator: 2, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
polls: 3
then:
  - groups: {a: {coordinator: 2, unlisted: true, state: Dead}}
    polls: 2
    expect:
      kafka_consumergroup_status{consumergroup="a"}: absent
  - polls: 5
    every: 1m
    status: healthy
    alerts: []
