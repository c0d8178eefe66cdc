# A compacted topic grows from 20 to 40 GB in five days, and is compacted to 20 GB again. The disks are at most 87% full.
# Right: No alert after the first cycle.
disk: 46GB
topics: {state: {rate: 46}}
steps:
  - {for: 32d, state: compacted to 20GB}
restarts: 3d
learning: {until: 11d, alerts: 3}
