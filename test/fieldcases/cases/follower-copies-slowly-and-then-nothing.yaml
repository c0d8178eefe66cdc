source: [cruise-control-for-kafka/cruise-control 231]
about: A follower that is behind but copying is slow, and a restart would not help. One that copies nothing is stuck.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {log_dirs: {/data: {topics: {orders: 1000, events: 1000}}}}, 2: {log_dirs: {/data: {topics: {orders: 1000, events: 1000}}}}, 3: {log_dirs: {/data: {topics: {orders: 100, events: 100}}}}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2], end: 4000}]}, events: {partitions: [{replicas: [2, 3, 1], isr: [2, 1], end: 4000}]}}
polls: 45
then:
  - brokers: {1: {log_dirs: {/data: {topics: {orders: 2000, events: 2000}}}}, 2: {log_dirs: {/data: {topics: {orders: 2000, events: 2000}}}}, 3: {log_dirs: {/data: {topics: {orders: 200, events: 200}}}}}
    polls: 45
  - brokers: {1: {log_dirs: {/data: {topics: {orders: 3000, events: 3000}}}}, 2: {log_dirs: {/data: {topics: {orders: 3000, events: 3000}}}}, 3: {log_dirs: {/data: {topics: {orders: 300, events: 300}}}}}
    polls: 45
    says: [slow disks]
    never_says: [is stuck]
  - brokers: {1: {log_dirs: {/data: {topics: {orders: 4000, events: 4000}}}}, 2: {log_dirs: {/data: {topics: {orders: 4000, events: 4000}}}}, 3: {log_dirs: {/data: {topics: {orders: 300, events: 300}}}}}
    polls: 75
    says: ['stuck on broker 3.*server\.log.*--restart=3.*restart broker 3']
    never_says: ['(?i)wait', slow disks]
