source: [variant of joekiller/logstash-kafka 57]
about: A move to the new consumer is rolled back. The offsets in ZooKeeper count again.
config: {poll: {interval: 3s, timeout: 3s}, groups: {watch: [w], objectives: [{max_lag: 30s}]}}
zookeeper: {z1: {mode: standalone, release: 3.4.6}}
brokers: {1: {release: "0.9"}}
topics: {events: {partitions: [{replicas: [1], end: 50}]}}
groups: {other: {commits: {events: {0: 50}}}}
znodes:
  /consumers/w/ids/a: ""
  /consumers/w/owners/events/0: a-0
  /consumers/w/offsets/events/0: "50"
polls: 3
then:
  - topics: {events: {partitions: [{replicas: [1], end: 70}]}}
    polls: 15
    alerts: [KafkaConsumerGroupLagging]
  - groups: {w: {members: [{subscribed: [events], assigned: {events: [0]}}]}}
    polls: 2
  - groups: {w: null}
    polls: 20
    alerts: [KafkaConsumerGroupLagging]
