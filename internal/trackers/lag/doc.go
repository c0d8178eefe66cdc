// Package lag decides from consecutive snapshots whether consumer groups are lagging.
//
// Each stage is a package below this one, and the [Tracker] only calls them, in this order (see pipeline.evaluate):
//
//  1. timeline: when each log reached which offset.
//  2. commits: what the group has committed, when it was active, and which topics it consumes.
//  3. age: a lower and an upper bound for the age of the oldest unread message.
//  4. members: whether the group keeps rebalancing, or lacks workers.
//  5. status: whether it keeps up, and why not.
//  6. capacity: whether more members would help.
//  7. retention: whether unread messages were deleted.
//  8. usage: whether anybody expects the group to consume.
//  9. schedule: whether it is usually behind at this time, or is catching up on a backlog.
//  10. decision: whether it is lagging.
//  11. retention again: when it will catch up or lose messages.
//
// A group is behind if the lower bound exceeds its objective, and on time if the upper bound does not. Otherwise
// nothing changes. A group that is behind is lagging unless it is unused or its schedule excuses it.
//
// A stage gets its own state and what it reads, and imports only earlier stages and window. It returns what later stages
// need, and sets its fields of the snapshot's group. What the state file contains is in [GroupMemory] and [timeline.SavedLog].
// What only this process knows is in history.
package lag
