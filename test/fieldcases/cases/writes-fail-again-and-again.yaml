source: [tools.yiteai.com books/kafka/ch32]
about: >
  Broker 3 drops out of the ISRs for 30 s of each minute, and writes with acks=all fail each time. Each failure is shorter than
  the delay of KafkaUnderMinISR.
config: {poll: {interval: 4s, timeout: 4s}}
brokers: {1: {}, 2: {}, 3: {}}
topics: {payments: {configs: {min.insync.replicas: "2"}, partitions: [{replicas: [1, 3]}, {replicas: [2, 3]}]}}
polls: 3
then:
  - repeat: 8
    then:
      - {topics: {payments: {configs: {min.insync.replicas: "2"}, partitions: [{replicas: [1, 3], isr: [1]}, {replicas: [2, 3], isr: [2]}]}}, polls: 9}
      - {topics: {payments: {configs: {min.insync.replicas: "2"}, partitions: [{replicas: [1, 3]}, {replicas: [2, 3]}]}}, polls: 9}
  - status: critical
    says: ['Broker 3 .*fell behind', 'acks=all fail', 'occurred 8 times']
