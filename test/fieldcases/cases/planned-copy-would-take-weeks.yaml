source: [evenkeel planned-work probes]
about: >
  A broker with a new disk copies so slowly that its own estimate is weeks away. Waiting six hours cannot help, so it alerts.
config: {poll: {interval: 1m}}
brokers: {1: {log_dirs: {/data: {topics: {orders: 20000, events: 20000}}}}, 2: {log_dirs: {/data: {topics: {orders: 20000, events: 20000}}}}, 3: {log_dirs: {/data: {topics: {orders: 20000, events: 20000}}}}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 20000}]}, events: {partitions: [{replicas: [2, 3, 1], end: 20000}]}}
polls: 3
status: healthy
then:
  - brokers: {3: {state: down}}
    topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2], end: 20000}]}, events: {partitions: [{replicas: [2, 3, 1], isr: [2, 1], end: 20000}]}}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 100, events: 100}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 101, events: 101}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 102, events: 102}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 103, events: 103}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 104, events: 104}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 105, events: 105}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 106, events: 106}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 107, events: 107}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 108, events: 108}}}}}, polls: 4, every: 1m}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 109, events: 109}}}}}, polls: 4, every: 1m}
  - {status: warning, alerts: [KafkaUnderReplicated], says: ['left to copy .* but has been out of sync since']}
