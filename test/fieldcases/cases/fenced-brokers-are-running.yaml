source: [sentry-kubernetes/charts 1605]
about: >
  Brokers 2 and 3 run and answer at their configured addresses, but their heartbeats are rejected. A first poll, as of
  `evenkeel check`, must not advise to start them.
config: {kafka: {brokers: ["{broker 1}", "{broker 2}", "{broker 3}"]}}
brokers: {1: {}, 2: {state: fenced, running: true}, 3: {state: fenced, running: true}}
quorum: {leader: 1, voters: [{id: 1, end: 100}, {id: 2, end: 100}, {id: 3, end: 100}]}
topics: {events: {partitions: [{replicas: [1]}, {replicas: [2], leader: -1}, {replicas: [3], leader: -1}]}}
status: critical
says: ['(?i)restart']
never_says: [Start broker]
