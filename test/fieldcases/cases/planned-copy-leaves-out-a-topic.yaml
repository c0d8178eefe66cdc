source: [evenkeel planned-work probes]
about: >
  A broker with a new disk copies one topic quickly, but has stopped fetching the other. The total gap is shrinking, but it alerts.
config: {poll: {interval: 1m}}
brokers: {1: {log_dirs: {/data: {topics: {orders: 20000, events: 20000}}}}, 2: {log_dirs: {/data: {topics: {orders: 20000, events: 20000}}}}, 3: {log_dirs: {/data: {topics: {orders: 20000, events: 20000}}}}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 20000}]}, events: {partitions: [{replicas: [2, 3, 1], end: 20000}]}}
polls: 3
status: healthy
then:
  - brokers: {3: {state: down}}
    topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2], end: 20000}]}, events: {partitions: [{replicas: [2, 3, 1], isr: [2, 1], end: 20000}]}}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 2000, events: 100}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 4000, events: 100}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 6000, events: 100}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 8000, events: 100}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 10000, events: 100}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 12000, events: 100}}}}}, polls: 4, every: 1m}
  - {status: warning, alerts: [KafkaUnderReplicated], says: [topic events has not advanced], never_says: [left to copy]}
