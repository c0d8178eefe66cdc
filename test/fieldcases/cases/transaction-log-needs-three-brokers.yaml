source: [Apicurio/apicurio-registry 1147]
about: >-
  The only broker has the default replication factor for the transaction log, so Kafka cannot create it.
  That is no risk if the topic exists, or once there are enough brokers, even if one is down.
brokers: {1: {configs: {transaction.state.log.replication.factor: "3", offsets.topic.replication.factor: "1"}}, 2: {state: down}, 3: {state: down}}
topics: {orders: {partitions: [{replicas: [1]}]}}
polls: 2
status: healthy
says: ['cannot create __transaction_state with only 1 broker.*replication.factor=1, transaction.state.log.min.isr=1']
never_says: [offsets]
expect: {'kafka_risk{kind="internal_topic"}': 1}
then:
  - topics: {__transaction_state: {partitions: [{replicas: [1]}]}}
    never_says: [cannot create]
  - topics: {__transaction_state: null}
    says: [cannot create]
  - brokers: {2: {}, 3: {state: down}}
    topics: {orders: {partitions: [{replicas: [1, 2, 3], isr: [1, 2]}]}}
    never_says: [cannot create]
