# A new broker copies the topic within six hours, and is then as full as the others. The disks are at most 71% full.
# Right: No alert.
disk: 19GB
topics: {orders: {rate: 50, retention: 3d}}
steps:
  - {for: 10d}
  - {for: 4d, orders: copied to a new broker in 6h}
restarts: 3d
