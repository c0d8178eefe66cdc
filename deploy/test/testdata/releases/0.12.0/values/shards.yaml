# The rules, for shards with replicas.
image: {repository: registry.example.org/evenkeel}
shards: 2
replicaCount: 2
serviceMonitor: {enabled: true, metricRelabelings: [{action: labeldrop, regex: endpoint}]}
prometheusRule: {enabled: true}
