source: [own test]
about: A fix for a risk does not overwrite a topic's min.insync.replicas with a value that is only declared.
config: {kafka: {min_insync_replicas: 2}}
brokers: {1: {errors: {DescribeConfigs: 29}}, 2: {errors: {DescribeConfigs: 29}}, 3: {errors: {DescribeConfigs: 29}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 8
every: 15s
says: [Check that min.insync.replicas is 1 for topic orders]
never_says: [raise min.insync.replicas]
