# A compacted topic grows from 5 to 10 GB in 28 hours, and is compacted to 5 GB again. The disks are at most 83% full.
# Right: No alert after the first days.
disk: 12GB
topics: {state: {rate: 50}}
steps:
  - {for: 20d, state: compacted to 5GB}
restarts: 3d
learning: {until: 3d, alerts: 3}
