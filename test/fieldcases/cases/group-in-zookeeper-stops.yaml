source: [variant of joekiller/logstash-kafka 57]
about: >
  Of three groups with offsets in ZooKeeper, one was retired long ago, one has switched to Kafka, and one stops.
  Only the last one alerts, until it catches up.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{max_lag: 30s}]}}
zookeeper: {z1: {mode: standalone, release: 3.4.6}}
brokers: {1: {release: "0.9"}}
topics: {events: {partitions: [{replicas: [1], end: 50}]}}
groups: {switched: {commits: {events: {0: 50}}}}
znodes:
  /consumers/retired/offsets/events/0: "10"
  /consumers/switched/ids/a: ""
  /consumers/switched/owners/events/0: a-0
  /consumers/switched/offsets/events/0: "10"
  /consumers/logs/ids/a: ""
  /consumers/logs/owners/events/0: a-0
  /consumers/logs/offsets/events/0: "50"
polls: 15
alerts: []
then:
  - topics: {events: {partitions: [{replicas: [1], end: 70}]}}
    groups: {switched: {commits: {events: {0: 70}}}}
    znodes: {/consumers/logs/ids/a: null, /consumers/logs/owners/events/0: null}
    polls: 15
    alerts: [KafkaConsumerGroupLagging]
    says: [group logs, no members]
    never_says: [group retired, group switched]
  - znodes: {/consumers/logs/ids/a: "", /consumers/logs/owners/events/0: a-0, /consumers/logs/offsets/events/0: "70"}
    polls: 2
    status: healthy
