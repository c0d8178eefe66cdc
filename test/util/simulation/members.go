package simulation

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Scale runs the application with members that divide the partitions, and each read some messages a second in all.
func (g *Group) Scale(members int, speed float64) {
	g.Run(members, Unlimited)
	g.MemberSpeed = speed
}

// assign deals the partitions of a group to a number of members in turn.
func (c *Cluster) assign(g *Group, members int) [][]*Partition {
	assigned := make([][]*Partition, members)
	for i, p := range c.Subscribed(g) {
		assigned[i%members] = append(assigned[i%members], p)
	}
	return assigned
}

// shares returns how many messages the members have had time to read in each partition. It is nil without a MemberSpeed.
func (c *Cluster) shares(g *Group) map[*Partition]int64 {
	if g.MemberSpeed == 0 {
		return nil
	}
	shares := map[*Partition]int64{}
	for _, partitions := range c.assign(g, g.Members) {
		// The time that a partition does not need is left for the others.
		slices.SortStableFunc(partitions, func(a, b *Partition) int { return cmp.Compare(g.lag(a), g.lag(b)) })
		left := int64(g.MemberSpeed * time.Since(c.advanced).Seconds())
		for i, p := range partitions {
			shares[p] = min(g.lag(p), left/int64(len(partitions)-i))
			left -= shares[p]
		}
	}
	return shares
}

func (g *Group) lag(p *Partition) int64 {
	return max(p.End-max(g.Commits[p.Topic.Name][p.ID], p.Start), 0)
}

func (p *Partition) rate() float64 { return p.Topic.Rate + p.HotKeyRate }

// memberSpeed returns the messages per second that a busy member reads. With a Speed, one member has all partitions.
func (c *Cluster) memberSpeed(g *Group) (speed float64) {
	if g.MemberSpeed > 0 {
		return g.MemberSpeed
	}
	if g.Speed == Unlimited {
		return Unlimited
	}
	for _, p := range c.Subscribed(g) {
		if g.lag(p) > 0 {
			speed += g.Speed
		} else {
			speed += min(g.Speed, p.rate())
		}
	}
	return speed
}

// keepsUp reports whether each of a number of members would read as fast as its partitions are written.
func (c *Cluster) keepsUp(g *Group, members int, speed float64) bool {
	for _, partitions := range c.assign(g, members) {
		var written float64
		for _, p := range partitions {
			written += p.rate()
		}
		if written > speed {
			return false
		}
	}
	return true
}

// HasCapacity reports whether a verdict is true of the application.
func (c *Cluster) HasCapacity(g *Group, verdict cluster.CapacityVerdict) bool {
	partitions := c.Subscribed(g)
	if g.Members == 0 || len(partitions) == 0 {
		return false
	}
	speed := c.memberSpeed(g)
	switch verdict {
	case cluster.EnoughConsumers:
		// An application without a limit is only behind on purpose, and will not catch up.
		return speed != Unlimited && c.keepsUp(g, g.Members, speed)
	case cluster.TooFewConsumers:
		return !c.keepsUp(g, g.Members, speed) && c.keepsUp(g, len(partitions), speed)
	case cluster.HotPartition:
		return slices.ContainsFunc(partitions, func(p *Partition) bool { return p.HotKeyRate > 0 && p.rate() > speed })
	default:
		return slices.ContainsFunc(partitions, func(p *Partition) bool { return p.Topic.Rate > speed })
	}
}

// Needs reports whether a number of members would keep up, while two fewer would have less than a tenth to spare.
func (c *Cluster) Needs(g *Group, members int) bool {
	speed := c.memberSpeed(g)
	if !c.keepsUp(g, members, speed) {
		return false
	}
	// With several topics or a hot key, other assignors may need more members than this one.
	isUneven := len(g.Topics) > 1 || slices.ContainsFunc(c.Subscribed(g), func(p *Partition) bool { return p.HotKeyRate > 0 })
	return members <= 2 || isUneven || !c.keepsUp(g, members-2, 0.9*speed)
}
