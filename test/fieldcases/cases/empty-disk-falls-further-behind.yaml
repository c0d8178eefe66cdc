source: [evenkeel maintenance-scenes replace]
about: A broker returns with an empty disk, and copies more slowly than its leaders grow. It will never catch up, so it alerts.
config: {poll: {interval: 4s, timeout: 4s}}
brokers:
  1: {log_dirs: {/data: {topics: {orders: 9000, events: 9000}}}}
  2: {log_dirs: {/data: {topics: {orders: 9000, events: 9000}}}}
  3: {log_dirs: {/data: {topics: {orders: 9000, events: 9000}}}}
topics: {orders: {partitions: [{replicas: [1, 2, 3]}]}, events: {partitions: [{replicas: [2, 3, 1]}]}}
polls: 3
status: healthy
then:
  - brokers: {3: {state: down}}
    topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2]}]}, events: {partitions: [{replicas: [2, 3, 1], isr: [2, 1]}]}}
    polls: 10
  - brokers:
      1: {log_dirs: {/data: {topics: {orders: 10500, events: 10500}}}}
      2: {log_dirs: {/data: {topics: {orders: 10500, events: 10500}}}}
      3: {log_dirs: {/data: {topics: {orders: 1000, events: 1000}}}}
    polls: 45
  - brokers:
      1: {log_dirs: {/data: {topics: {orders: 12000, events: 12000}}}}
      2: {log_dirs: {/data: {topics: {orders: 12000, events: 12000}}}}
      3: {log_dirs: {/data: {topics: {orders: 2000, events: 2000}}}}
    polls: 45
  - brokers:
      1: {log_dirs: {/data: {topics: {orders: 13500, events: 13500}}}}
      2: {log_dirs: {/data: {topics: {orders: 13500, events: 13500}}}}
      3: {log_dirs: {/data: {topics: {orders: 3000, events: 3000}}}}
    polls: 45
  - brokers:
      1: {log_dirs: {/data: {topics: {orders: 15000, events: 15000}}}}
      2: {log_dirs: {/data: {topics: {orders: 15000, events: 15000}}}}
      3: {log_dirs: {/data: {topics: {orders: 4000, events: 4000}}}}
    polls: 45
  - brokers:
      1: {log_dirs: {/data: {topics: {orders: 16500, events: 16500}}}}
      2: {log_dirs: {/data: {topics: {orders: 16500, events: 16500}}}}
      3: {log_dirs: {/data: {topics: {orders: 5000, events: 5000}}}}
    polls: 45
  - brokers:
      1: {log_dirs: {/data: {topics: {orders: 18000, events: 18000}}}}
      2: {log_dirs: {/data: {topics: {orders: 18000, events: 18000}}}}
      3: {log_dirs: {/data: {topics: {orders: 6000, events: 6000}}}}
    polls: 45
  - status: warning
    alerts: [KafkaUnderReplicated]
    never_says: [left to copy]
