// Package status decides whether a group keeps up, and why not. The rules in rules.go match the window of each partition,
// and [History.Evaluate] gives the group the status of its worst partition.
package status

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/age"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/members"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
)

// Input is what it takes to find the status of a group.
type Input struct {
	*commits.Group
	Ages        *age.Ages
	Rebalancing *members.Rebalances
	// These are from the previous poll. LostAt is when retention last deleted unread messages, and LastCauseAt when the
	// status of a lagging group was last known.
	IsLagging   bool
	LostAt      time.Time
	LastCauseAt time.Time
}

// isComplete reports whether the group consumes topics, and all of its commits and their partitions are known.
func (g *Input) isComplete() bool {
	if g.OffsetsUnknown || g.State == cluster.GroupNotReady || !cluster.ConsumesTopics(g.Protocol) {
		return false
	}
	return !slices.ContainsFunc(g.Tracked, func(t commits.Topic) bool { return t.Unreadable })
}

// Status is what takes longer than a window to learn about the status of a group.
type Status struct {
	// CommitInterval is the time between its last checkpoints, or 0 if it commits frequently.
	CommitInterval time.Duration        `json:"commit_interval,omitempty"`
	Symptom        cluster.GroupSymptom `json:"symptom,omitempty"`
	// MayBeStuck is true if the last known verdict was about a partition that is either stuck or waiting for its turn.
	MayBeStuck bool `json:"may_be_stuck,omitempty"`
	// HasReachedEnd is true if the group was ever seen to have committed the end of a log with messages.
	HasReachedEnd bool `json:"reached_end,omitempty"`
}

// Result is what later stages need to know beyond the verdicts.
type Result struct {
	// HasCheckpoints is true if the status of a partition follows from its checkpoints.
	HasCheckpoints bool
	partitions     []Partition
	// matches contains the partitions that the worst rule has matched, unless its status is ok.
	matches []cluster.PartitionName
}

// Of returns the result for one partition.
func (r *Result) Of(p *commits.Partition) *Partition { return &r.partitions[p.Index] }

// Partition is the result for one partition. In a leftover topic, only HasBacklog is set.
type Partition struct {
	// ByPolls is the status that follows from the window, regardless of checkpoints.
	ByPolls cluster.GroupStatus
	// IsFallingBehind is true if the group commits in the window, but is slower than the producers.
	IsFallingBehind bool
	// HasBacklog is true if this poll has found a backlog being committed.
	HasBacklog bool
	// Checkpoints and TrendStart complete the window. IsFromFewerMembers is true if the group has since got more members.
	Checkpoints        []window.Point
	TrendStart         int
	IsFromFewerMembers bool
}
