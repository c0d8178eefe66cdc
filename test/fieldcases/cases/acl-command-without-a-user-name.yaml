source: [own test]
about: Without a SASL user name (client certificates, OAuth, AWS IAM or no authentication), evenkeel must not offer a command that grants the ACL to a principal literally named USER. Kafka accepts that command, and nothing changes.
brokers: {1: {errors: {DescribeConfigs: 29}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 8
every: 15s
never_says: ["--allow-principal User:USER "]
says: ["--allow-principal PRINCIPAL "]
