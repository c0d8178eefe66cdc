source: [joekiller/logstash-kafka 57]
about: After a rebalance of two ZooKeeper consumers, one partition has no owner. No message or dependency is to blame.
config: {poll: {interval: 3s, timeout: 3s}, groups: {objectives: [{match: ".*", max_lag: 3m, severity: warning}]}}
zookeeper: {z1: {mode: standalone, release: 3.4.6}}
brokers: {1: {release: "0.9"}}
topics: {events: {partitions: [{replicas: [1], end: 50}, {replicas: [1], end: 50}]}}
znodes:
  /consumers/logs/ids/logs_a: '{"version":1,"subscription":{"events":1},"pattern":"static"}'
  /consumers/logs/ids/logs_b: '{"version":1,"subscription":{"events":1},"pattern":"static"}'
  /consumers/logs/owners/events/0: logs_a-0
  /consumers/logs/offsets/events/0: "50"
  /consumers/logs/offsets/events/1: "50"
polls: 3
then:
  - topics: {events: {partitions: [{replicas: [1], end: 700}, {replicas: [1], end: 700}]}}
    znodes: {/consumers/logs/offsets/events/0: "700"}
    polls: 100
    alerts: [KafkaConsumerGroupLagging]
    says: ['no owner is registered in ZooKeeper for events-1 ', rebalance errors]
    never_says: [a message that keeps failing, dependency]
  # A consumer takes the partition, and does not commit either.
  - znodes: {/consumers/logs/owners/events/1: logs_b-0}
    polls: 30
    says: [a message that keeps failing]
    never_says: [no owner]
