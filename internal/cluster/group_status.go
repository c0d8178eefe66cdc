package cluster

// GroupStatus describes how well a group consumes a partition. The status of a group is
// the worst status of its partitions.
type GroupStatus string

// The group statuses, the worst first.
const (
	// StatusStopped means that there is lag, no consumer, and no new commit.
	StatusStopped GroupStatus = "stopped"
	// StatusStalled means that there is lag, but the consumers commit nothing new. A group that does not consume topics
	// is stalled if it keeps rebalancing.
	StatusStalled GroupStatus = "stalled"
	// StatusBlocked means that an open transaction hides all remaining messages from
	// consumers with isolation.level=read_committed.
	StatusBlocked GroupStatus = "blocked_by_transaction"
	// StatusAhead means that the committed offset is beyond the end of the log.
	StatusAhead GroupStatus = "ahead_of_log"
	// StatusRewound means that the committed offset moved backwards and there is lag.
	StatusRewound GroupStatus = "rewound"
	// StatusMembersMissing means that a group that does not consume topics, such as that of Kafka
	// Connect workers, has lost members.
	StatusMembersMissing GroupStatus = "members_missing"
	// StatusSlow means that the group commits, but its lag does not decrease, or a partition is waiting for a busy member.
	StatusSlow GroupStatus = "slow"
	// StatusCatchingUp means that the group has a high lag that decreases.
	StatusCatchingUp GroupStatus = "catching_up"
	// StatusUnknown means that there is not enough data.
	StatusUnknown GroupStatus = "unknown"
	// StatusOK means that the group keeps up with the producers.
	StatusOK GroupStatus = "ok"
)

// GroupStatuses lists all statuses, the worst first.
var GroupStatuses = []GroupStatus{
	StatusStopped, StatusStalled, StatusBlocked, StatusAhead, StatusRewound, StatusMembersMissing, StatusSlow, StatusCatchingUp, StatusUnknown, StatusOK,
}

// IsStuck reports whether messages are waiting, and none are being consumed.
func (s GroupStatus) IsStuck() bool {
	return s == StatusStopped || s == StatusStalled || s == StatusBlocked
}

// IsReading reports whether a group is behind, but commits.
func (status GroupStatus) IsReading() bool {
	return status == StatusSlow || status == StatusCatchingUp
}

// GroupVerdict is the status of a group with an explanation.
type GroupVerdict struct {
	// Status is a [status], such as `ok` or `stalled`.
	Status GroupStatus `json:"status"`
	// Reason is a human-readable reason for the status. It names the partition that determines the status, but not the
	// group.
	Reason string `json:"reason,omitempty"`
}

// GroupSymptom is a likely cause of lag that the status alone does not show.
type GroupSymptom string

// The symptoms. With HotPartitions, each partition that is behind has a member to itself.
const (
	CrashLoop     GroupSymptom = "crash_loop"
	RebalanceLoop GroupSymptom = "rebalance_loop"
	HotPartitions GroupSymptom = "hot_partitions"
	// LongRebalance means that the last polls have all found the group rebalancing, with no sign of a loop.
	LongRebalance GroupSymptom = "long_rebalance"
	// UnownedPartitions means that consumers are registered in ZooKeeper, but a stalled partition has no owner there.
	UnownedPartitions GroupSymptom = "unowned_partitions"
	// CommitsOneShort means that one message waits in each stalled partition, and that the lag was never seen at zero.
	CommitsOneShort GroupSymptom = "commits_one_short"
	// SlowerConsumers and FasterProducers say which rate has changed since a slow group last kept up.
	SlowerConsumers GroupSymptom = "slower_consumers"
	FasterProducers GroupSymptom = "faster_producers"
)

// UndecidedObjectives returns the groups with a strict or critical objective that are neither known to meet it nor to
// miss it.
func UndecidedObjectives(s *Snapshot) (names []string) {
	groups, ok := s.Groups.Get()
	if !ok {
		return nil
	}
	for g := range AllGroups(groups) {
		hasObjective := g.Alerts() && g.MaxLag > 0 && !g.HasNothingToRead
		isStrict := g.Strict || g.Critical
		if hasObjective && isStrict && !g.Waited.Known() && g.LateSince.IsZero() {
			names = append(names, g.Name)
		}
	}
	return names
}
