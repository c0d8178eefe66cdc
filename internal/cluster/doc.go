// Package cluster is the data model of a monitored Kafka cluster and its ZooKeeper ensemble, with
// what follows from a single snapshot: offline and under-replicated partitions, leader imbalance,
// and what a restart would do.
//
// It has no state. Package activity observes several snapshots, and package problems says what is
// wrong.
//
// Values that could not be read are unknown, never zero and never the value of an
// earlier poll. A part of a snapshot that can fail is a [Result]. A single value
// that can be missing is an [Offset] or an [Age], or is returned together with a
// boolean.
package cluster
