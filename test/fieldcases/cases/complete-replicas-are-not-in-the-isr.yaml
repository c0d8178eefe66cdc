source: [yahoo/CMAK 332]
about: >
  The replicas of broker 3 are as large as their leaders', but the leaders do not add them to the ISR. They are not
  "not keeping up", and slow disks are not the cause.
config: {poll: {interval: 4s, timeout: 4s}}
zookeeper: {z1: {mode: standalone}}
brokers: {1: {release: "2.8", log_dirs: {/data: {topics: {orders: 70, events: 30}}}}, 2: {release: "2.8", log_dirs: {/data: {topics: {orders: 70, events: 30}}}}, 3: {release: "2.8", log_dirs: {/data: {topics: {orders: 70, events: 30}}}}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2], end: 70}]}, events: {partitions: [{replicas: [2, 3, 1], isr: [2, 1], end: 30}]}}
polls: 300
alerts: [KafkaUnderReplicated]
says: ['stuck on broker 3.*server\.log.*--restart=3']
never_says: [not keeping up]
