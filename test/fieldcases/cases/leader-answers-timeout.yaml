source: [confluentinc/librdkafka 4904]
about: A leader answers REQUEST_TIMED_OUT while leadership or topics change. This usually passes, which a single poll cannot know.
brokers:
  1: {}
  2: {}
topics:
  orders:
    partitions: [{replicas: [1, 2], end_error: 7}]
  other:
    partitions: [{replicas: [2, 1], end: 5}]
status: warning
expect:
  evenkeel_collector_errors_total{reason="protocol_error"}: 0 or absent
  kafka_topic_partition_current_offset{topic="orders"}: absent
  kafka_topic_partition_current_offset{topic="other"}: 5
