apiVersion: v2
name: evenkeel
description: Prometheus exporter, alerts and status page for Kafka clusters and their ZooKeeper ensembles
type: application
version: 0.12.0
appVersion: 0.12.0
kubeVersion: ">=1.23.0-0"
home: https://github.com/evenkeel/evenkeel
sources: [https://github.com/evenkeel/evenkeel]
keywords: [kafka, zookeeper, monitoring, prometheus]
annotations:
  artifacthub.io/license: Apache-2.0
