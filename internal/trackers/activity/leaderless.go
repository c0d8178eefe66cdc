package activity

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxLeaderless limits the size of the state file during an outage. One unclean election is enough for the alert.
const maxLeaderless = 2000

// Leaderless is a partition without a leader. No replica can catch up until the next election, so that election can
// be judged even if evenkeel restarts or polls fail in between.
type Leaderless struct {
	cluster.PartitionName
	// Identity is that of the topic.
	Identity    string  `json:"identity"`
	LeaderEpoch int32   `json:"leader_epoch"`
	Electable   []int32 `json:"electable"`
}

// FollowLeaderless returns the partitions that have no leader now. It adds the unclean elections of those that had none
// before to the changes, unless the last two snapshots have shown them already.
func FollowLeaderless(s *cluster.Observed, before []Leaderless, changes *Changes) []Leaderless {
	metadata, ok := s.Metadata.Get()
	if !ok || s.ZooKeeper.IsUnread {
		return before
	}
	done := map[cluster.PartitionName]bool{}
	for _, loss := range changes.Losses {
		done[cluster.PartitionName{Topic: loss.Topic, Partition: loss.Partition}] = true
	}
	var all []Leaderless
	for _, old := range before {
		t := metadata.Topic(old.Topic)
		p := t.Partition(old.Partition)
		switch {
		case p == nil, t.Deleting, !t.HasIdentity(old.Identity), done[old.PartitionName]:
		case p.State == cluster.StateUnknown, p.Leader == cluster.NoLeader && p.LeaderEpoch == old.LeaderEpoch:
			// Replicas stay electable. A later ELR may be unreadable, or lack a replica because that has crashed.
			old.Electable = slices.Compact(slices.Sorted(slices.Values(slices.Concat(old.Electable, mayBeComplete(p)))))
			all = append(all, old)
			done[old.PartitionName] = true
		case old.wasElectedUnclean(p):
			changes.Losses = append(changes.Losses, cluster.Loss{
				Topic: t.Name, Partition: p.ID, Unclean: true,
				OldLeader: cluster.NoLeader, NewLeader: p.Leader, After: p.End,
			})
		}
	}
	for t, p := range metadata.Partitions() {
		name := cluster.NameOf(t, p)
		if mayBeElectedUnclean(p) && !done[name] && len(all) < maxLeaderless {
			all = append(all, Leaderless{PartitionName: name, Identity: t.Identity(), LeaderEpoch: p.LeaderEpoch, Electable: mayBeComplete(p)})
		}
	}
	return all
}

// mayBeElectedUnclean reports whether a partition with several replicas has no leader, and enough is known to judge
// its next election.
func mayBeElectedUnclean(p *cluster.Partition) bool {
	isLeaderless := p.State == cluster.StateRecorded && p.Leader == cluster.NoLeader
	return isLeaderless && len(p.Replicas) > 1 && p.LeaderEpoch >= 0 && len(mayBeComplete(p)) > 0
}

// mayBeComplete returns the replicas whose election proves no loss. A last leader that has crashed usually still has
// its log, and only the end offset shows if it does not.
func mayBeComplete(p *cluster.Partition) []int32 { return slices.Concat(p.Electable(), p.LastKnownELR) }

// wasElectedUnclean reports whether the very next leader was a replica that lacked messages. A later one may have
// caught up first.
func (l Leaderless) wasElectedUnclean(p *cluster.Partition) bool {
	hasLeader := p.State == cluster.StateRecorded && p.Leader != cluster.NoLeader
	return hasLeader && p.LeaderEpoch == l.LeaderEpoch+1 && !slices.Contains(l.Electable, p.Leader)
}
