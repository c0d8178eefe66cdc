package simulation

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// updateISR changes the ISR with the writes that Kafka would use. A partition without a leader keeps its last ISR, from
// which the next leader comes.
func (c *Cluster) updateISR(p *Partition) {
	if p.Leader == cluster.NoLeader {
		return
	}
	c.updateStall(p)
	c.updateCuts(p)
	if c.removeOffline(p) {
		// A controller in ZooKeeper mode begins an epoch with each of its changes.
		c.writeState(p, !c.Controllers.Exists() || c.IsMigrating)
	}
	if c.shrinkISR(p, func(replica int32) bool { return !c.isInSync(p, replica) }) {
		// During a migration, each ISR that shrinks begins an epoch. One that grows does not.
		c.writeState(p, c.IsMigrating)
	}
	for _, replica := range p.Replicas {
		if !slices.Contains(p.ISR, replica) && c.isInSync(p, replica) {
			c.expandISR(p, replica)
			c.writeState(p, false)
		}
	}
	c.updateStall(p)
}

func (c *Cluster) writeState(p *Partition, beginsEpoch bool) {
	if beginsEpoch {
		p.epoch++
	}
	p.version++
	c.fireStateWatches()
}

func (c *Cluster) removeOffline(p *Partition) bool {
	return c.shrinkISR(p, func(replica int32) bool { return !c.IsOnline(p, replica) })
}

// shrinkISR removes replicas from the ISR, and reports whether there were any.
func (c *Cluster) shrinkISR(p *Partition, leaves func(replica int32) bool) bool {
	if !slices.ContainsFunc(p.ISR, leaves) {
		return false
	}
	for _, replica := range p.ISR {
		if leaves(replica) {
			c.Brokers[replica].recordISRExit()
		}
	}
	p.ISR = slices.DeleteFunc(slices.Clone(p.ISR), leaves)
	return true
}

// expandISR adds a replica to the ISR. Only with ZooKeeper does the order show who has joined last.
func (c *Cluster) expandISR(p *Partition, replica int32) {
	p.ISR = append(slices.Clone(p.ISR), replica)
	if !c.Brokers[p.Leader].UsesZooKeeper() {
		slices.Sort(p.ISR)
	}
}

func (b *Broker) recordISRExit() {
	b.Shrinks++
	if !slices.ContainsFunc(b.ISRExits, time.Now().Equal) {
		b.ISRExits = append(b.ISRExits, time.Now())
	}
}
