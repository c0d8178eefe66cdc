package simulation

import "slices"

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
