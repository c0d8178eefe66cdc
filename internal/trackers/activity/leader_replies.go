package activity

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxDenial is how long a new leader may take to start serving a partition.
const maxDenial = time.Minute

// observeDenials follows the partitions that their leaders deny leading, and marks those for which that has lasted.
func (c *Counters) observeDenials(h *cluster.Activity, s *cluster.Snapshot) {
	h.DenyingSince = c.before.DenyingSince
	metadata, ok := s.Metadata.Get()
	if !ok || !cluster.KnowsISRs(s) {
		return
	}
	// The broker may be right if the metadata is outdated.
	isCurrent := cluster.ControllerDoubt(s) == ""
	before := c.denials
	c.denials = map[cluster.Replica]time.Time{}
	h.DenyingSince = map[int32]time.Time{}
	for t, p := range metadata.Partitions() {
		if p.Reply == cluster.Answers || t.Deleting {
			continue
		}
		leader := cluster.ReplicaOf(t, p, p.Leader)
		since, wasDenied := before[leader]
		isDenied := p.Reply == cluster.Denies && isCurrent && !sharesAddress(s, p.Leader)
		if !wasDenied && !isDenied {
			continue
		}
		if !wasDenied || since.After(s.Started) {
			since = s.Started
		}
		c.denials[leader] = since
		if oldest, isKnown := h.DenyingSince[p.Leader]; !isKnown || since.Before(oldest) {
			h.DenyingSince[p.Leader] = since
		}
		if isDenied && s.Finished.Sub(since) >= maxDenial {
			p.Reply = cluster.KeepsDenying
		}
	}
}

// sharesAddress reports whether another registered broker may have responded in place of this one.
func sharesAddress(s *cluster.Snapshot, broker int32) bool {
	address := s.Broker(broker).Address
	return len(cluster.BrokerIDs(s, func(b *cluster.Broker) bool { return b.Address == address && !b.IsDown() })) > 1
}
