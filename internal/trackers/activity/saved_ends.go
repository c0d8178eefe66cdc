package activity

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxSavedEnds limits the size of the state file. One truncated log is enough for the alert.
const maxSavedEnds = 1000

// SavedEnd is the last known end offset of a partition that is offline or has only one replica in sync. That replica
// can return without its log while evenkeel is not running, and Kafka then elects it anyway. Unlike [Watermarks], this
// works without the ends of leader epochs.
type SavedEnd struct {
	cluster.PartitionName
	// Identity is that of the topic.
	Identity    string `json:"identity"`
	LeaderEpoch int32  `json:"leader_epoch"`
	End         int64  `json:"end"`
}

// RestoreEnds sets the end offsets of an earlier process. Each is compared with the first one that can be trusted.
func (c *Counters) RestoreEnds(ends []SavedEnd, watermarks Watermarks) {
	c.restoredEnds = ends
	c.watermarks = watermarks
}

// SavedEnds returns the end offsets that have to survive a restart, the most endangered first.
func (c *Counters) SavedEnds() []SavedEnd {
	isRestored := map[cluster.PartitionName]bool{}
	for _, saved := range c.restoredEnds {
		isRestored[saved.PartitionName] = true
	}
	var truncated, offline, underReplicated, unreplicated []SavedEnd
	for t, p := range c.ends.Partitions() {
		name := cluster.NameOf(t, p)
		end := p.LastKnownEnd
		var list *[]SavedEnd
		switch regression, isPending := c.regressions[name]; {
		case isPending:
			list = &truncated
			end = regression.Before
		case p.Leader == cluster.NoLeader:
			list = &offline
		case len(p.ISR) > 1:
			continue
		case len(p.Replicas) > 1:
			list = &underReplicated
		default:
			list = &unreplicated
		}
		// Without an identity, a recreated topic would look like a truncated one.
		isIdentified := t.ID != "" || t.Created != 0
		if isIdentified && end.Int() > 0 && !isRestored[name] && len(*list) < maxSavedEnds {
			*list = append(*list, SavedEnd{PartitionName: name, Identity: t.Identity(), LeaderEpoch: p.LeaderEpoch, End: end.Int()})
		}
	}
	all := slices.Concat(truncated, c.restoredEnds, offline, underReplicated, unreplicated)
	return all[:min(len(all), maxSavedEnds)]
}

// compareRestoredEnds adds a regression for each log that is shorter than before the restart. A later poll has to
// confirm it, like any other.
func (c *Counters) compareRestoredEnds(s *cluster.Observed, metadata *cluster.TopicMetadata, checks map[cluster.PartitionName]truncation) {
	var waiting []SavedEnd
	for _, saved := range c.restoredEnds {
		t := metadata.Topic(saved.Topic)
		p := t.Partition(saved.Partition)
		before := cluster.OffsetAt(saved.End)
		switch {
		case p == nil && !cluster.ShowsDeletions(s):
			waiting = append(waiting, saved)
		case p == nil, t.Deleting, !t.HasIdentity(saved.Identity), checks[saved.PartitionName].settles(before):
		case !p.End.Known(), p.State != cluster.StateRecorded, p.LeaderEpoch < saved.LeaderEpoch:
			// Outdated metadata may name a former leader, whose end offset is outdated too.
			waiting = append(waiting, saved)
		case p.End.Before(before):
			loss := cluster.Loss{Topic: t.Name, Partition: p.ID, OldLeader: cluster.NoLeader, Before: before, After: p.End}
			c.regressions[saved.PartitionName] = endRegression{truncation{loss, saved.LeaderEpoch}, s.Finished}
		}
	}
	c.restoredEnds = waiting
}
