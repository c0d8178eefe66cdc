source: [own test]
about: A topic may require two replicas although 1 is declared. Adding a replica would then block its writes.
config: {kafka: {min_insync_replicas: 1}}
brokers: {1: {errors: {DescribeConfigs: 29}}, 2: {errors: {DescribeConfigs: 29}}, 3: {errors: {DescribeConfigs: 29}}}
topics: {orders: {partitions: [{replicas: [1], end: 100}]}}
polls: 8
every: 15s
says: [Check that min.insync.replicas is 1 for topic orders]
