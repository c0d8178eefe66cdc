# The log ends with an aborted transaction, which consumers skip and do not commit.
topics: {orders: {rate: 10, retention: 2w}, __transaction_state: {rate: 0}}
groups: {billing: {topics: [orders]}}
steps:
  - {for: 6h, billing: reads up to markers}
  - {for: 0m, orders: 0/s}
  - {for: 12h, orders: aborts 500 records}
  - {for: 3h, orders: 10/s}
restarts: 3h
