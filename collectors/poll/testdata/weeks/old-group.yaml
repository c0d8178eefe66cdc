# Nobody has used a group since evenkeel knows it. That stays so when retention deletes its oldest messages.
topics: {orders: {rate: 10, retention: 27h}}
groups: {billing: {topics: [orders]}, old: {topics: [orders]}}
steps:
  - {for: 26h, evenkeel: down, billing: reads, old: stopped}
  - {for: 12h}
restarts: 6h
