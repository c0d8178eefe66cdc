source: [own test]
about: The steps that lower and restore the minimum ISR start with a check of the declared value.
config: {kafka: {min_insync_replicas: 2}}
brokers: {1: {errors: {DescribeConfigs: 29}}, 2: {errors: {DescribeConfigs: 29}}, 3: {errors: {DescribeConfigs: 29}}}
topics: {orders: {partitions: [{replicas: [1, 2], isr: [1], adding: [2], end: 100}]}}
polls: 12
every: 15s
says: [Check that min.insync.replicas is 2 for topic orders]
