source: [spring-projects/spring-kafka 508, spring-projects/spring-kafka 2197]
about: >
  One application has a listener for each of two topics, with one group id. The listener of payments stops after a fatal
  error; the other one goes on. Messages of payments, which the group consumed a moment ago, wait for longer than the objective.
config: {poll: {interval: 200ms, timeout: 10s}, groups: {objectives: [{match: ".*", max_lag: 1s, severity: warning}]}}
brokers:
  1: {}
topics:
  orders: {partitions: [{replicas: [1], end: 100}]}
  payments: {partitions: [{replicas: [1], end: 100}]}
groups:
  shop:
    members:
      - {subscribed: [orders], assigned: {orders: [0]}}
      - {subscribed: [payments], assigned: {payments: [0]}}
    commits: {orders: {0: 100}, payments: {0: 100}}
polls: 3
status: healthy
then:
  - topics:
      payments: {partitions: [{replicas: [1], end: 5000}]}
    groups:
      shop:
        members: [{subscribed: [orders], assigned: {orders: [0]}}]
        commits: {orders: {0: 100}, payments: {0: 100}}
    polls: 16
    status: warning
    alerts: [KafkaConsumerGroupLagging]
    expect:
      kafka_consumergroup_lag_sum{topic="payments"}: 4900
      kafka_consumergroup_status{status="ok"}: 0
    says: [topic payments since, --delete-offsets --group shop --topic payments]
