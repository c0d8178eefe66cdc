# Retention is raised from 3 to 7 days. That fits. The disks are at most 87% full.
# Right: No alert.
disk: 36GB
topics: {orders: {rate: 50, retention: 3d}}
steps:
  - {for: 10d}
  - {for: 10d, orders: retention 7d}
restarts: 3d
