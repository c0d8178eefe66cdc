source: [own test]
about: One of three servers is dead, and the others are too slow to grant a session. No server can take over, so the advice must be to start the dead one.
zookeeper: {z1: {state: down}, z2: {mode: follower, sessions: hanging}, z3: {mode: leader, sessions: hanging}}
brokers: {1: {}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 3
status: critical
never_says: [for another server to become the leader]
says: ['Start ZooKeeper server']
