// Package poll reads the state of a cluster.
//
// A [Reader] reads brokers, topics, groups and ZooKeeper servers within a deadline. Package analysis judges
// what it has read.
package poll
