# The producers of a topic begin to use transactions, and then pause. The consumer does not commit the last marker.
topics: {orders: {rate: 1, retention: 30d}, __transaction_state: {rate: 0}}
groups: {app: {topics: [orders]}}
steps:
  - {for: 1h, app: reads}
  - {for: 1h, app: reads up to markers}
  - {for: 4h, orders: 0/s}
