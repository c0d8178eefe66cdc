package simulation

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// stall is a short interruption of some links. It only affects partitions with traffic.
type stall struct {
	links []cluster.Link
	// isDropped is true once the leaders have removed the followers from their ISRs.
	isDropped bool
}

func (s stall) affects(p *Partition, follower int32) bool {
	return p.Topic.Rate > 0 && slices.Contains(s.links, cluster.Link{Leader: p.Leader, Follower: follower})
}

// Stall stops the followers of some links from fetching. They stay in the ISRs until DropStalled or EndStall.
func (c *Cluster) Stall(links []cluster.Link) {
	c.stall = stall{links: links}
	c.control()
}

// DropStalled lets the leaders remove the followers of Stall from their ISRs.
func (c *Cluster) DropStalled() {
	c.stall.isDropped = true
	c.control()
}

// EndStall lets the followers of Stall catch up at once.
func (c *Cluster) EndStall() { c.Stall(nil) }

// IsStuck reports whether the high watermark of a partition cannot advance, because the ISR still has a follower that
// is cut off from the leader.
func (c *Cluster) IsStuck(p *Partition) bool {
	return slices.ContainsFunc(p.ISR, func(id int32) bool { return c.holdsBack(p, id) })
}

// holdsBack reports whether a member of the ISR cannot fetch, and is not dropped at once for that.
func (c *Cluster) holdsBack(p *Partition, follower int32) bool {
	if c.stall.affects(p, follower) {
		return true
	}
	return c.ReplicaLagTime > 0 && c.IsCut(p, c.Brokers[follower])
}

// StalledFollowers returns the members of the ISR that lack a message of the leader.
func (p *Partition) StalledFollowers() []int32 {
	if p.unreplicated == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool {
		_, isCut := p.cutAt[id]
		return !isCut
	})
}

// updateStall lets the producer of a stuck partition write one message, and then wait for its acknowledgment. The high
// watermark passes that message when the stall ends.
func (c *Cluster) updateStall(p *Partition) {
	if !c.IsStuck(p) {
		p.stuckSince = time.Time{}
		p.append(p.unreplicated, p.epoch, time.Now(), p.Topic.Skew)
		p.unreplicated = 0
		return
	}
	if p.stuckSince.IsZero() {
		p.stuckSince = time.Now()
	}
	if p.Topic.Rate > 0 && c.HasLeader(p) && !c.IsUnderMinISR(p) {
		p.unreplicated = 1
	}
}
