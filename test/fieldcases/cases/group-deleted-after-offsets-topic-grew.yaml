source: [own test]
about: >-
  __consumer_offsets has been given a second partition, but running brokers still map groups to the first one. Broker 1 therefore
  denies being the coordinator of a deleted group whose name maps to its partition. The group goes all the same.
brokers: {1: {}, 2: {}, 3: {}}
topics:
  orders: {partitions: [{replicas: [1, 2, 3], end: 100}]}
  __consumer_offsets: {partitions: [{replicas: [2, 1, 3]}, {replicas: [1, 2, 3]}]}
groups:
  a: {coordinator: 2, members: [{assigned: {orders: [0]}}], commits: {orders: {0: 100}}}
polls: 3
then:
  - groups: {a: {coordinator: 2, unlisted: true}}
    polls: 3
    every: 30s
    expect:
      kafka_consumergroup_status{consumergroup="a",status="unknown"}: 1
  - polls: 5
    every: 30s
    expect:
      kafka_consumergroup_status{consumergroup="a"}: absent
