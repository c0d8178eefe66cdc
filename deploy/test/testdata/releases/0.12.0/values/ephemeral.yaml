# Shards with replicas, without volumes.
image: {repository: registry.example.org/evenkeel}
shards: 2
replicaCount: 2
persistence: {enabled: false}
