package activity

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// A new leader may deny leading a partition for this long, and for this number of polls.
const (
	maxTakeover      = time.Minute
	maxTakeoverPolls = 2
)

// notLeading is a partition that its leader has denied leading ever since some poll.
type notLeading struct {
	since time.Time
	epoch int32
	polls int
}

// observeLeaderReplies follows the partitions that their leaders deny leading, and marks those for which that has lasted.
func (c *Counters) observeLeaderReplies(h *cluster.Activity, s *cluster.Snapshot) {
	h.DenyingSince = c.before.DenyingSince
	metadata, ok := s.Metadata.Get()
	if !ok || !cluster.KnowsISRs(s) {
		return
	}
	// The broker may be right if the metadata is outdated.
	isCurrent := s.MetadataDoubt() == "" && (s.UnseenZooKeeper == nil || s.UnseenZooKeeper.OtherController == nil)
	before := c.notLeading
	c.notLeading = map[cluster.Replica]notLeading{}
	h.DenyingSince = map[int32]time.Time{}
	for t, p := range metadata.Partitions() {
		if p.Reply == cluster.Answers || t.Deleting {
			continue
		}
		leader := cluster.ReplicaOf(t, p, p.Leader)
		n := before[leader]
		if n.polls == 0 || n.epoch != p.LeaderEpoch || n.since.After(s.Started) {
			n = notLeading{since: s.Started, epoch: p.LeaderEpoch}
		}
		isDenied := p.Reply == cluster.Denies && isCurrent && !sharesAddress(s, p.Leader)
		if isDenied {
			n.polls++
		}
		if n.polls == 0 {
			continue
		}
		c.notLeading[leader] = n
		if oldest, isKnown := h.DenyingSince[p.Leader]; !isKnown || n.since.Before(oldest) {
			h.DenyingSince[p.Leader] = n.since
		}
		if isDenied && n.polls > maxTakeoverPolls && s.Finished.Sub(n.since) >= maxTakeover {
			p.Reply = cluster.KeepsDenying
		}
	}
}

// sharesAddress reports whether another registered broker may have responded in place of this one.
func sharesAddress(s *cluster.Snapshot, broker int32) bool {
	address := s.Broker(broker).Address
	return len(cluster.BrokerIDs(s, func(b *cluster.Broker) bool { return b.Address == address && !b.IsDown() })) > 1
}
