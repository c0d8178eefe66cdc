source: [bitnami/charts 14116]
about: A broker that has just started has no metadata until the controller reaches it. That is only a problem if it lasts.
config: {poll: {interval: 4s, timeout: 4s}}
zookeeper: {z1: {mode: standalone}}
brokers: {1: {}, 2: {state: down}}
topics: {test: {partitions: [{replicas: [1]}]}}
then:
  - brokers: {2: {uninformed: true}}
    polls: 10
    status: healthy
  - brokers: {2: {}}
    status: healthy
    alerts: []
    never_says: ['not received']
