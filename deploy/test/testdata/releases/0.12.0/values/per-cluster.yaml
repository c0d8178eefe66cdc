# A Deployment for each cluster, with names that Kubernetes would not take.
image: {repository: registry.example.org/evenkeel}
layout: perCluster
shards: 2
config:
  clusters:
    - name: Prod_EU
      kafka: {brokers: [k1:9092]}
      rebalance: {batch_size: 12000000} # as a float it would be 1.2e+07
    - name: prod.us
      kafka: {brokers: [k2:9092]}
persistence: {enabled: true, storageClass: fast}
