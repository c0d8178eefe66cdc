source: [YelpArchive/kafka-utils 40]
about: A single poll without a state file, as `evenkeel check` from cron or Nagios. It cannot know for how long the replica has been out of sync.
brokers: {1: {}, 2: {}}
topics: {orders: {partitions: [{replicas: [1, 2], isr: [1]}]}}
status: warning
