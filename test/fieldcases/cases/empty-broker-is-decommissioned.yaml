source: [yahoo/CMAK 88]
about: Broker 3 has no replicas, and is shut down for good. It is not in kafka.brokers, so there is nothing to report.
config: {kafka: {brokers: ["{broker 1}", "{broker 2}"]}}
brokers:
  1: {}
  2: {}
  3: {}
topics:
  orders:
    partitions: [{replicas: [1, 2], end: 40}, {replicas: [2, 1], end: 40}]
status: healthy
then:
  - brokers: {3: {state: down}}
    polls: 8
    status: healthy
    alerts: []
    never_says: ['kafka\.brokers', '[Bb]roker 3']
