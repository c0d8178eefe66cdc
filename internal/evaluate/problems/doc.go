// Package problems decides what is wrong with a cluster, and says it in words. The log, the status page,
// check and the alerts all get their problems from a [Tracker].
//
// Each file has the checks for one subject, such as brokers or groups, with the text of their problems.
// The kinds of problems are in kinds.go, and the order of the stages is in stages.go.
package problems
