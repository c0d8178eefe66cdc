source: [evenkeel planned-work probes]
about: >
  A pod without a volume is evicted every 36 minutes, before its copy is complete, and starts again with an empty disk.
  It has been out of sync for over seven hours.
config: {poll: {interval: 1m}}
brokers: {1: {log_dirs: {/data: {topics: {orders: 20000, events: 20000}}}}, 2: {log_dirs: {/data: {topics: {orders: 20000, events: 20000}}}}, 3: {log_dirs: {/data: {topics: {orders: 20000, events: 20000}}}}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 20000}]}, events: {partitions: [{replicas: [2, 3, 1], end: 20000}]}}
polls: 3
status: healthy
then:
  - brokers: {3: {state: down}}
    topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2], end: 20000}]}, events: {partitions: [{replicas: [2, 3, 1], isr: [2, 1], end: 20000}]}}
  - repeat: 12
    then:
      - {brokers: {3: {state: down}}, polls: 2, every: 40s}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 1000, events: 1000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 2000, events: 2000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 3000, events: 3000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 4000, events: 4000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 5000, events: 5000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 6000, events: 6000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 7000, events: 7000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 8000, events: 8000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 9000, events: 9000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 10000, events: 10000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 11000, events: 11000}}}}}, polls: 4, every: 1m}
      - {brokers: {3: {log_dirs: {/data: {topics: {orders: 12000, events: 12000}}}}}, polls: 4, every: 1m}
  - {status: warning, alerts: [KafkaUnderReplicated], says: ['left to copy .* but has been out of sync since']}
