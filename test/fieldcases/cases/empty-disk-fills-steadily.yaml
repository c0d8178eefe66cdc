source: [evenkeel maintenance-scenes replace]
about: >
  A broker returns with an empty disk and copies steadily. That is information, even after the alert's delay.
  The alert fires once the copy stalls, and resolves when it continues.
config: {poll: {interval: 4s, timeout: 4s}}
brokers:
  1: {log_dirs: {/data: {topics: {orders: 9000, events: 9000}}}}
  2: {log_dirs: {/data: {topics: {orders: 9000, events: 9000}}}}
  3: {log_dirs: {/data: {topics: {orders: 9000, events: 9000}}}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 9000}]}, events: {partitions: [{replicas: [2, 3, 1], end: 9000}]}}
polls: 3
status: healthy
then:
  - brokers: {3: {state: down}}
    topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2], end: 9000}]}, events: {partitions: [{replicas: [2, 3, 1], isr: [2, 1], end: 9000}]}}
    polls: 10
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 1000, events: 1000}}}}}, polls: 45}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 2000, events: 2000}}}}}, polls: 45}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 3000, events: 3000}}}}}, polls: 45}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 4000, events: 4000}}}}}, polls: 45}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 5000, events: 5000}}}}}, polls: 45}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 6000, events: 6000}}}}}, polls: 45}
  - {brokers: {3: {log_dirs: {/data: {topics: {orders: 7000, events: 7000}}}}}, polls: 45}
  - status: healthy
    alerts: []
    says: ['broker 3 are catching up', 'has 4 GB of 16 GB left to copy']
    never_says: [restart the follower]
  - polls: 75
    status: warning
    alerts: [KafkaUnderReplicated]
    says: [stuck on broker 3]
    never_says: [left to copy]
  - brokers: {3: {log_dirs: {/data: {topics: {orders: 8000, events: 8000}}}}}
    polls: 45
    status: healthy
    says: ['has 2 GB of 16 GB left to copy']
