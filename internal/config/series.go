package config

import "cmp"

// Metrics selects the series of a cluster.
type Metrics struct {
	// PerPartition is the default for Topics and Groups. If it is false, it overrides them.
	PerPartition PerPartition `yaml:"per_partition" choices:"true, false, kafka_exporter" hashed:"true"`
	// Minimal keeps only the series for the alerts and the overview, cluster and controllers dashboards.
	// It overrides PerPartition.
	Minimal bool `yaml:"minimal" digest:"omitzero"`
}

// PerPartition selects the metrics that have a series for each partition. It is empty if its key is not set.
type PerPartition string

// The values of PerPartition.
const (
	PerPartitionOn  PerPartition = "true"
	PerPartitionOff PerPartition = "false"
	// PerPartitionKafkaExporter selects only the metrics that kafka_exporter has.
	PerPartitionKafkaExporter PerPartition = "kafka_exporter"
	// perPartitionAuto is in files that were written for 0.10.0, and means the same as true.
	perPartitionAuto PerPartition = "auto"
)

// completeSeries decides which per-partition series topics and groups have.
func (c *Cluster) completeSeries() {
	if c.Metrics.Minimal || c.Metrics.PerPartition == PerPartitionOff {
		c.Topics.PerPartition = PerPartitionOff
		c.Groups.PerPartition = PerPartitionOff
		c.Groups.MemberInfo = false
	}
	if c.Topics.PerPartition == perPartitionAuto {
		c.Topics.PerPartition = PerPartitionOn
	}
	c.Topics.PerPartition = cmp.Or(c.Topics.PerPartition, c.Metrics.PerPartition, PerPartitionOff)
	c.Groups.PerPartition = cmp.Or(c.Groups.PerPartition, c.Metrics.PerPartition)
	// Queries join the members of partitions with their lag.
	if c.Groups.MemberInfo {
		c.Groups.PerPartition = cmp.Or(c.Groups.PerPartition, PerPartitionOn)
	}
	c.Groups.PerPartition = cmp.Or(c.Groups.PerPartition, PerPartitionOff)
}
