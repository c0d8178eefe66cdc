package simulation

import (
	"slices"
	"time"
)

// IsStuck reports whether the high watermark of a partition cannot advance, because the ISR still has a follower that
// is cut off from the leader.
func (c *Cluster) IsStuck(p *Partition) bool {
	return c.ReplicaLagTime > 0 && slices.ContainsFunc(p.ISR, func(id int32) bool { return c.IsCut(p, c.Brokers[id]) })
}

func (c *Cluster) updateStuckSince(p *Partition) {
	switch {
	case !c.IsStuck(p):
		p.stuckSince = time.Time{}
	case p.stuckSince.IsZero():
		p.stuckSince = time.Now()
	}
}

// noteElectionInIsolation updates ElectedInIsolation of the broker that a client has just elected for a partition.
func (c *Cluster) noteElectionInIsolation(elected *Partition) {
	b := c.Brokers[elected.Leader]
	leadsOthers := slices.ContainsFunc(slices.Collect(c.Partitions()), func(p *Partition) bool {
		return p != elected && p.Leader == b.ID && len(p.Replicas) > 1
	})
	switch {
	case !b.IsIsolated:
		b.ElectedInIsolation = nil
	case !leadsOthers:
		b.ElectedInIsolation = []*Partition{elected}
	case len(b.ElectedInIsolation) > 0:
		b.ElectedInIsolation = append(b.ElectedInIsolation, elected)
	}
}

func (c *Cluster) endIsolations() {
	for _, b := range c.Brokers {
		if !b.IsIsolated {
			b.ElectedInIsolation = nil
		}
	}
}
