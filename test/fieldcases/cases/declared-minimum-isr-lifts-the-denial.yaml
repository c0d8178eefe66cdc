source: [own test]
about: The user may not read topic configs, and has put the brokers' minimum ISR into the configuration instead. Rejected writes then alert, and no ACL warning stands.
config: {kafka: {min_insync_replicas: 2}}
brokers: {1: {errors: {DescribeConfigs: 29}}, 2: {errors: {DescribeConfigs: 29}}}
topics: {orders: {partitions: [{replicas: [1, 2], end: 100}]}}
polls: 8
every: 15s
status: healthy
alerts: []
says: [assumes min.insync.replicas=2 for topics whose configs it may not read]
never_says: [cannot read some]
expect:
  evenkeel_permission{operation="describe_configs"}: 0
then:
  - brokers: {2: {state: down}}
    topics: {orders: {partitions: [{replicas: [1, 2], isr: [1], end: 100}]}}
    polls: 8
    every: 15s
    status: critical
    says: [this assumes min.insync.replicas=2]
