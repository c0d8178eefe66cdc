# A volume for each replica.
image: {repository: registry.example.org/evenkeel}
replicaCount: 2
persistence: {enabled: true}
