source: [sentry-kubernetes/charts 1605]
about: >
  Broker 3 is fenced, but copies the metadata log, so its network is fine. Once it has really stopped, it falls behind in
  that log.
brokers: {1: {}, 2: {}, 3: {}}
quorum: {leader: 1, voters: [{id: 1, end: 100}, {id: 2, end: 100}, {id: 3, end: 100}]}
topics: {events: {partitions: [{replicas: [1, 2, 3]}, {replicas: [2, 3, 1]}]}}
then:
  - brokers: {3: {state: fenced, running: true}}
    topics: {events: {partitions: [{replicas: [1, 2, 3], isr: [1, 2]}, {replicas: [2, 3, 1], isr: [2, 1]}]}}
    alerts: [KafkaBrokerDown]
    says: ['is running, but is fenced.*server\.log.*--restart=3.*restart it']
    never_says: [network, Start broker 3]
  - brokers: {3: {state: fenced}}
    quorum: {leader: 1, voters: [{id: 1, end: 101}, {id: 2, end: 101}, {id: 3, end: 100, behind: 10s}]}
    says: [Start broker 3]
