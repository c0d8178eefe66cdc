source: [dpkp/kafka-python 368]
about: The broker registers as Kafka 0.8 does. evenkeel should say that the release is too old, and not advise editing ZooKeeper.
zookeeper: {z1: {mode: standalone, release: 3.4.14}}
brokers: {1: {release: "0.10.2"}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
znodes:
  /brokers/ids/1: '{"version":1,"host":"old.invalid","port":9092,"jmx_port":-1,"timestamp":"1428400000000"}'
polls: 2
never_says: ['written manually|so that it registers again']
says: ['Kafka 0\.8, which is not supported']
