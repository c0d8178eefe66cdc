// Package lag decides from consecutive snapshots whether consumer groups are lagging.
//
// Each snapshot passes once through these stages, in this order (see [Tracker.Observe] and group.evaluate):
//
//  1. Log history: when each log reached which offset (logs.go, timeline.go, search.go, lookups.go, saved_logs.go).
//  2. Commits: what the group has committed, when it was active, and which topics it consumes (commits.go,
//     topics.go).
//  3. Age: a lower and an upper bound for the age of the oldest unread message (age.go).
//  4. Status: whether the group keeps up and why not (status.go and the rules in window.go), and whether retention
//     has deleted unread messages (losses.go).
//  5. Expectation: whether anybody expects the group to consume (exemptions.go), and whether it is usually behind at
//     this time or is catching up on a backlog (schedule.go). Logs keep less history for unused groups (parking.go).
//  6. Decision: whether the group is lagging (decision.go).
//  7. Forecast: when it will catch up or lose messages (forecast.go).
//
// A group is behind if the lower bound exceeds its objective, and on time if the upper bound does not. Otherwise
// nothing changes. A group that is behind is lagging unless stage 5 finds an excuse.
//
// Each stage has its own part of the state, and writes no other. It sees the results of earlier stages for this poll,
// and those of later stages for the previous one. What the state file contains is in [GroupMemory] and [SavedLog].
// What only this process knows is in history.
package lag
