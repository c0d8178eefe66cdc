package groups

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// longUnused is how long an unused group must have been inactive until its offsets are only read in its turn.
const longUnused = time.Hour

// reusedCommits returns the offsets that the previous poll had for a long unused group, or false if they have to be read.
func (g *coordinatedGroups) reusedCommits(name string, d kafka.DescribedGroup) (kafka.GroupCommits, bool) {
	before := g.PrevGroup(name)
	if before == nil || !g.isLongUnused(before) || g.HasTurn(name) {
		return kafka.GroupCommits{}, false
	}
	if d.State != cluster.GroupEmpty || before.Coordinator != g.node.ID || before.OffsetsUnknown || !g.identity.AllOffsets {
		return kafka.GroupCommits{}, false
	}
	topics := make([]cluster.GroupOffsets, len(before.Topics))
	for i, t := range before.Topics {
		// Kafka deletes the offsets along with their topic, and those of a share group come with its lag.
		if g.PrevTopic(g.metadata.Topic(t.Topic)) == nil || t.ShareLags != nil {
			return kafka.GroupCommits{}, false
		}
		// The copy leaves out what the analysis has added.
		topics[i] = cluster.GroupOffsets{Topic: t.Topic, Commits: make([]cluster.Commit, len(t.Commits))}
		for j, c := range t.Commits {
			if !c.Offset.Known() {
				return kafka.GroupCommits{}, false
			}
			topics[i].Commits[j] = cluster.Commit{Partition: c.Partition, Offset: c.Offset}
		}
	}
	return kafka.GroupCommits{Topics: topics}, true
}

func (g *coordinatedGroups) isLongUnused(group *cluster.Group) bool {
	return group.Abandoned && g.Started.Sub(group.MembersSeen) > longUnused && g.Started.Sub(group.CommitsChanged) > longUnused
}
