source: [redpanda-data/redpanda 11303, redpanda-data/redpanda-operator 153]
about: A Redpanda cluster is scaled from four brokers to three. Broker 4 was decommissioned properly, and the metadata names it nowhere. Nothing is wrong.
config: {kafka: {brokers: ["{broker 1}"]}}
brokers:
  1: {release: redpanda}
  2: {release: redpanda}
  3: {release: redpanda}
  4: {release: redpanda}
topics:
  orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [4, 2, 3], end: 100}]}
polls: 2
status: healthy
then:
  - topics:
      orders: {partitions: [{replicas: [1, 2, 3], end: 100}, {replicas: [2, 3, 1], end: 100}]}
  - brokers: {4: {release: redpanda, state: down}}
    polls: 3
    status: healthy
    alerts: []
  # A broker that still has replicas is missed.
  - brokers: {3: {release: redpanda, state: down}}
    status: warning
    alerts: [KafkaBrokerDown]
