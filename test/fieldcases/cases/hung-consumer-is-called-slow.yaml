source: [evenkeel docs/lag.md]
about: >
  The objective is the example of docs/lag.md. A consumer that has kept up stops committing, and stays a member. Two minutes later, its alert must not say that it is reading.
config: {groups: {objectives: [{match: ^payments-, max_lag: 30s, for: 1m, severity: critical}]}}
brokers:
  1: {}
topics:
  orders: {partitions: [{replicas: [1], end: 1000}]}
groups:
  payments-api:
    members: [{subscribed: [orders], assigned: {orders: [0]}}]
    commits: {orders: {0: 995}}
then:
  - {polls: 2, every: 25s, topics: {orders: {partitions: [{replicas: [1], end: 1300}]}}, groups: {payments-api: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 1295}}}}}
  - {polls: 2, every: 25s, topics: {orders: {partitions: [{replicas: [1], end: 1600}]}}, groups: {payments-api: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 1595}}}}}
  - {polls: 2, every: 25s, topics: {orders: {partitions: [{replicas: [1], end: 1900}]}}, groups: {payments-api: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 1895}}}}}
  - {polls: 2, every: 25s, topics: {orders: {partitions: [{replicas: [1], end: 2200}]}}, groups: {payments-api: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 2195}}}}}
  - {polls: 2, every: 25s, topics: {orders: {partitions: [{replicas: [1], end: 2500}]}}, groups: {payments-api: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 2495}}}}}
  - {polls: 2, every: 25s, topics: {orders: {partitions: [{replicas: [1], end: 2800}]}}, groups: {payments-api: {members: [{subscribed: [orders], assigned: {orders: [0]}}], commits: {orders: {0: 2795}}}}}
  # The consumer hangs, and its heartbeats go on.
  - {polls: 2, every: 25s, topics: {orders: {partitions: [{replicas: [1], end: 3100}]}}}
  - {polls: 2, every: 25s, topics: {orders: {partitions: [{replicas: [1], end: 3400}]}}}
  - {polls: 2, every: 25s, topics: {orders: {partitions: [{replicas: [1], end: 3700}]}}}
  - topics: {orders: {partitions: [{replicas: [1], end: 4000}]}}
    polls: 2
    every: 25s
    says: [is lagging, no new commits]
    never_says: [consumers are reading]
    expect:
      kafka_consumergroup_status{status="stalled"}: 1
