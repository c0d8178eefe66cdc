# A group in Kafka is known to be new even while the consumers in ZooKeeper cannot be read.
release: "2.8"
topics: {orders: {rate: 10, retention: 1w}}
groups: {cache-6513270e: {topics: [orders]}, app: {topics: [orders]}}
steps:
  - {for: 1h, app: reads, cache-6513270e: deleted, consumers: unreadable}
  - {for: 30m, cache-6513270e: reads, consumers: unreadable}
  - {for: 1h, cache-6513270e: stopped}
alerts: [{alert: EvenkeelCollectorFailing lag, from: 10m, to: 1h30m}]
