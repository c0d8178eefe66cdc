// Package alertstate follows problems and risks from poll to poll, and decides which alerts fire for them.
//
// Its terms are:
//
//   - A problem is what a check finds, such as a broker that is down. A problem can be a part of a larger one.
//   - A condition is an alert whose criteria a problem meets. Its delay is running, even if it will never fire.
//   - A culprit makes a condition true. It is usually a server, and otherwise a topic, a certificate or the like.
//   - A failure is one condition with one culprit. Problems merge and split during an outage, but failures do not.
//   - An occurrence is a period in which a failure is present. A failure with many occurrences is recurring.
//   - An alert is firing for as long as Alertmanager may know it, which is [KeepFiring] beyond its last poll.
//   - An outage has three stages: offline partitions, rejected writes and many brokers down.
//
// [Tracker.Update] has three steps. It matches what the checks have found with the problems of the last poll
// (tracker.go), records the occurrences of their failures (failures.go), and applies an ordered list of rules to each
// failure (rules.go). The checks only supply conditions, culprits, excuses and the relations between problems. Each
// problem gets the name of the rule that applied.
package alertstate
