source: [bitnami/charts 14116]
about: The only broker has no metadata, and evenkeel does not know ZooKeeper. The diagnosis is the same as with it.
kraft: false
brokers: {1: {uninformed: true}}
status: unknown
alerts: [KafkaStatusUnknown]
says: ['has not received any metadata from the controller', 'advertised\.listeners']
