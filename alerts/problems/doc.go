// Package problems decides what is wrong with a cluster, and says it in words. The log, the status page,
// check and the alerts all get their problems from a [Tracker].
//
// The checks are in one package per subject: quorum, brokers, replication, leaders, groups and self. Package detect runs
// them, in the order that kinds.go gives.
package problems
