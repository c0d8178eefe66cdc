source: [getsentry/self-hosted 3133]
about: >-
  The only broker stops while its disk is reported as full. Starting it cannot help until there is space, so the outage
  must point to the disk. There is no other broker to move replicas to.
config: {poll: {interval: 4s, timeout: 4s}}
zookeeper: {z1: {mode: standalone}}
znodes: {/brokers/ids: ""}
brokers: {1: {log_dirs: {/data: {total: 100000, free: 2, topics: {events: 99000}}}}}
topics: {events: {partitions: [{replicas: [1], end: 100}]}}
polls: 50
alerts: [KafkaDiskFilling]
never_says: ['move replicas to brokers']
then:
  - brokers: {1: {state: down}}
    polls: 6
    says: ['is down.*why: .*(full|space)']
  - says: ['is down.*to do: First free up.*/data on broker 1.*Start broker 1']
  - brokers: {1: {log_dirs: {/data: {total: 200000, free: 100002, topics: {events: 99000}}}}}
    polls: 5
    every: 1m
  - brokers: {1: {state: down}}
    says: ['is down.*to do: Start broker 1']
