source: [own test]
about: A topic may have a lower minimum ISR than the declared one, so a command to lower it could raise it.
config: {kafka: {min_insync_replicas: 3}}
brokers: {1: {errors: {DescribeConfigs: 29}}, 2: {errors: {DescribeConfigs: 29}}, 3: {errors: {DescribeConfigs: 29}}}
topics: {orders: {partitions: [{replicas: [1, 2, 3], end: 100}]}}
polls: 8
every: 15s
says: [Check that min.insync.replicas is at most 2 for topic orders]
never_says: [Lower min.insync.replicas]
