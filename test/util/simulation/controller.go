package simulation

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// catchUpTime is how long the replicas of a broker need to join the ISRs after it has registered.
	catchUpTime = 30 * time.Second
	// SessionTimeout is the least time that the controller needs to notice a crash.
	SessionTimeout = 6 * time.Second
	// copyTime is how long a reassignment needs to copy a partition.
	copyTime = 3 * time.Minute
)

// HasController reports whether a controller is active. Without KRaft controllers, that is one of the brokers.
func (c *Cluster) HasController() bool {
	if !c.Controllers.Exists() {
		return c.HasQuorum() && c.Brokers[c.controller].Serves()
	}
	return c.HasQuorum()
}

// ControllerBroker returns the broker that is the controller, unless there are KRaft controllers.
func (c *Cluster) ControllerBroker() *Broker { return c.Brokers[c.controller] }

// control does what the quorum, the controller and the leaders do. It never elects a leader from outside the ISR.
func (c *Cluster) control() {
	c.ZooKeeper.electLeader()
	c.Controllers.electLeader()
	c.updateLastCopy()
	c.endIsolations()
	c.freeThreads()
	if !c.HasQuorum() {
		return
	}
	c.expireSessions()
	c.updatePartitions()
	c.registerBrokers()
	c.updatePartitions()
}

func (c *Cluster) expireSessions() {
	for _, b := range c.Brokers {
		isReplaced := b.session != b.starts
		hasEnded := isReplaced || time.Since(b.Crashed) >= SessionTimeout
		if b.IsRegistered && !b.Serves() && hasEnded {
			b.IsRegistered = false
			c.fireWatches()
		}
	}
}

// registerBrokers registers the brokers that run. One of them becomes the controller if there is none.
func (c *Cluster) registerBrokers() {
	for _, b := range c.Brokers {
		if !b.IsRegistered && !b.isStopped && !b.isFrozen && !c.lacksZooKeeper(b) {
			b.IsRegistered = true
			b.session = b.starts
			b.Registrations = append(b.Registrations, time.Now())
			c.fireWatches()
		}
		if b.IsRegistered && !c.Brokers[c.controller].IsRegistered {
			c.controller = b.ID
		}
	}
}

func (c *Cluster) updatePartitions() {
	for p := range c.Partitions() {
		c.finishReassignment(p)
		c.setLeader(p, c.chooseLeader(p))
		c.updateISR(p)
	}
}

// IsOnline reports whether a replica is on a registered broker, and on a disk that works.
func (c *Cluster) IsOnline(p *Partition, replica int32) bool {
	b := c.Brokers[replica]
	return b.IsRegistered && !b.DiskOf(p).HasFailed
}

func (c *Cluster) canLead(p *Partition, replica int32) bool {
	return slices.Contains(p.ISR, replica) && c.IsOnline(p, replica)
}

// chooseLeader returns the current leader if it can go on, and otherwise the first replica that can lead.
func (c *Cluster) chooseLeader(p *Partition) int32 {
	if c.canLead(p, p.Leader) {
		return p.Leader
	}
	for _, replica := range p.Replicas {
		if c.canLead(p, replica) {
			return replica
		}
	}
	return cluster.NoLeader
}

func (c *Cluster) setLeader(p *Partition, leader int32) {
	if leader == p.Leader {
		return
	}
	if leader == p.Replicas[0] {
		p.ElectionFailed = time.Time{}
	}
	// With eligible leader replicas, Kafka reports an empty ISR for an offline partition.
	if leader == cluster.NoLeader && c.Identity.EligibleLeaders {
		for _, replica := range p.ISR {
			c.Brokers[replica].recordISRExit()
		}
	}
	if leader != cluster.NoLeader {
		c.removeOffline(p)
	}
	p.Leader = leader
	p.unreplicated = 0
	p.elected = time.Now()
	p.HasFailedToLoad = false
	p.stuckSince = time.Time{}
	p.epoch++
	p.version++
	c.fireWatches()
}

// updateCuts remembers how much the followers had copied when they were cut off.
func (c *Cluster) updateCuts(p *Partition) {
	before := p.cutAt
	p.cutAt = nil
	for _, id := range p.Replicas {
		if !c.IsCut(p, c.Brokers[id]) {
			continue
		}
		if p.cutAt == nil {
			p.cutAt = map[int32]int64{}
		}
		p.cutAt[id] = p.End
		if end, wasCut := before[id]; wasCut {
			p.cutAt[id] = end
		}
	}
}

// IsCut reports whether the network keeps a follower from the leader of a partition.
func (c *Cluster) IsCut(p *Partition, follower *Broker) bool {
	if p.Leader == cluster.NoLeader || p.Leader == follower.ID {
		return false
	}
	leader := c.Brokers[p.Leader]
	return leader.IsIsolated || leader.CutFrom == follower || follower.CutFrom == leader || c.stall.affects(p, follower.ID)
}

func (c *Cluster) isInSync(p *Partition, replica int32) bool {
	b := c.Brokers[replica]
	switch {
	case replica == p.Leader:
		return true
	case b.Lags || !c.IsOnline(p, replica) || !c.canFetch(b, p):
		return false
	case c.stall.affects(p, replica):
		return slices.Contains(p.ISR, replica) && !c.stall.isDropped
	case c.IsCut(p, b):
		return slices.Contains(p.ISR, replica) && time.Since(p.stuckSince) < c.ReplicaLagTime
	case slices.Contains(p.ISR, replica):
		return true
	case p.IsHeldBack(b):
		return false
	case slices.Contains(p.Adding, replica):
		return time.Since(p.moved) >= cmp.Or(p.Topic.CopyTime, copyTime)
	default:
		return time.Since(b.Registrations[len(b.Registrations)-1]) >= catchUpTime
	}
}

// Reassign starts to move a partition to other brokers.
func (c *Cluster) Reassign(p *Partition, target []int32) {
	if !c.canChangeTopics() || p.IsMoving() || len(target) == 0 {
		return
	}
	p.Adding = slices.DeleteFunc(slices.Clone(target), func(id int32) bool { return slices.Contains(p.Replicas, id) })
	p.Replicas = slices.Concat(p.Replicas, p.Adding)
	p.target = target
	p.moved = time.Now()
	// With nothing to copy, the controller completes the move at once.
	if len(p.Adding) == 0 {
		c.control()
	}
	c.fireWatches()
}

// removing returns the replicas that a running reassignment will remove.
func (p *Partition) removing() []int32 {
	if !p.IsMoving() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return slices.Contains(p.target, id) })
}

// IsReassigning reports whether any partition is being moved.
func (c *Cluster) IsReassigning() bool {
	return slices.ContainsFunc(slices.Collect(c.Partitions()), (*Partition).IsMoving)
}

// finishReassignment removes the old replicas when all new ones are in sync. Up to Kafka 2.3, those
// that stay must be in sync, too.
func (c *Cluster) finishReassignment(p *Partition) {
	isBehind := func(replica int32) bool { return !slices.Contains(p.ISR, replica) }
	canLead := func(replica int32) bool { return c.canLead(p, replica) }
	awaited := p.Adding
	if !c.Identity.Reassignments {
		awaited = p.target
	}
	if slices.ContainsFunc(awaited, isBehind) || !slices.ContainsFunc(p.target, canLead) {
		return
	}
	p.Replicas = p.target
	if p.Leader == p.Replicas[0] {
		p.ElectionFailed = time.Time{}
	}
	isRemoved := func(replica int32) bool { return !slices.Contains(p.target, replica) }
	for _, replica := range p.ISR {
		if isRemoved(replica) {
			if p.Removed == nil {
				p.Removed = map[int32]time.Time{}
			}
			p.Removed[replica] = time.Now()
		}
	}
	p.ISR = slices.DeleteFunc(slices.Clone(p.ISR), isRemoved)
	p.target = nil
	p.Adding = nil
	p.epoch++
	p.version++
	c.fireWatches()
}

// ElectPreferred makes the first replica of a partition its leader. It reports whether that replica can lead.
func (c *Cluster) ElectPreferred(p *Partition) bool {
	if !c.HasController() || !c.canLead(p, p.Replicas[0]) {
		return false
	}
	c.setLeader(p, p.Replicas[0])
	return true
}

// LostMessages is how many messages an unclean election removes from the end of a log.
const LostMessages = 100

// ElectUnclean gives a partition without a leader one from outside the ISR, which lacks the last messages. It reports
// whether there is such a replica.
func (c *Cluster) ElectUnclean(p *Partition) bool {
	i := slices.IndexFunc(p.Replicas, func(replica int32) bool { return c.IsOnline(p, replica) })
	if !c.HasController() || p.Leader != cluster.NoLeader || i < 0 {
		return false
	}
	// With eligible leader replicas, the ISR has been empty since the partition went offline.
	if !c.Identity.EligibleLeaders {
		for _, replica := range p.ISR {
			c.Brokers[replica].recordISRExit()
		}
	}
	p.ISR = []int32{p.Replicas[i]}
	if p.replaced == nil {
		p.replaced = &Log{Start: p.Start, End: p.End, Ahead: p.Ahead, Behind: p.Behind, batches: slices.Clone(p.batches)}
	}
	p.truncate(max(p.End-LostMessages, p.Start))
	c.setLeader(p, p.Replicas[i])
	return true
}

// LoseUnflushed removes the last messages of an offline partition if only one broker had them, as a power failure
// does. It reports whether that is so. The broker will still be elected.
func (p *Partition) LoseUnflushed(b *Broker) bool {
	if p.Leader != cluster.NoLeader || !slices.Equal(p.ISR, []int32{b.ID}) {
		return false
	}
	p.truncate(max(p.End-LostMessages, p.Start))
	return true
}

// LoseTail lets a leader drop its followers and fail, all in an instant. The next leader lacks the last messages. It
// is one of the followers, or the same broker without its unflushed data. The other replicas then rejoin the ISR.
func (c *Cluster) LoseTail(p *Partition, messages int64, next int32) {
	if c.shrinkISR(p, func(replica int32) bool { return replica != p.Leader }) {
		c.writeState(p, c.IsMigrating)
	}
	c.setLeader(p, cluster.NoLeader)
	c.shrinkISR(p, func(replica int32) bool { return replica != next })
	p.ISR = []int32{next}
	p.truncate(p.End - messages)
	c.setLeader(p, next)
	c.updateISR(p)
}

// RestoreLog brings back the log from before the first unclean election, as a second one does that elects the old leader.
func (p *Partition) RestoreLog() {
	if p.replaced != nil {
		p.Log = *p.replaced
		p.replaced = nil
	}
}
