package replication

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/lists"
)

// maxOrderedISR is the size up to which a leader lists its ISR in the order in which the replicas joined. It keeps the
// ISR in an immutable Scala set, and larger ones are ordered by hash.
const maxOrderedISR = 4

// Changes contains the ISR changes between two snapshots.
type Changes struct {
	// ISRShrinks and ISRExpands count each broker's replicas that left or joined an ISR.
	ISRShrinks map[int32]int
	ISRExpands map[int32]int
	// ShrunkLinks and ExpandedLinks contain the same by link. The leader may be NoLeader.
	ShrunkLinks   map[cluster.Link]int
	ExpandedLinks map[cluster.Link]int

	joined []cluster.Replica
	// down contains the brokers that are down in the later snapshot.
	down []int32
}

// Compare ignores partitions whose state is unknown in one of the snapshots, and topics that were recreated.
func Compare(previous, next *cluster.Snapshot) Changes {
	c := Changes{
		ISRShrinks:    map[int32]int{},
		ISRExpands:    map[int32]int{},
		ShrunkLinks:   map[cluster.Link]int{},
		ExpandedLinks: map[cluster.Link]int{},
	}
	if previous == nil {
		return c
	}
	before, _ := previous.Metadata.Get()
	after, _ := next.Metadata.Get()
	c.down = cluster.BrokerIDs(next, (*cluster.Broker).IsDown)
	c.countISRWrites(after)
	cluster.ForEachCommonPartition(before, after, c.compareISR)
	return c
}

// countISRWrites counts the changes that watches have shown. It needs no earlier snapshot, so it includes what
// happened while polls were failing.
func (c *Changes) countISRWrites(metadata *cluster.TopicMetadata) {
	for t, p := range metadata.Partitions() {
		for i := 1; i < len(p.States) && !t.Deleting; i++ {
			c.countISRChange(t, p, p.States[i-1], p.States[i])
		}
	}
}

// compareISR counts the changes between two snapshots that countISRWrites does not cover.
func (c *Changes) compareISR(t *cluster.Topic, old, cur *cluster.Partition) {
	wasWatched := len(old.States) > 0
	isWatched := len(cur.States) > 0
	switch {
	case old.State != cluster.StateRecorded, cur.State != cluster.StateRecorded:
	case wasWatched && isWatched:
		// These are the same state, unless a poll in between has ended the watch.
		c.countISRChange(t, cur, old.States[len(old.States)-1], cur.States[0])
	case isWatched:
		c.countISRChange(t, cur, sampledState(old), cur.States[0])
	case wasWatched && !agreesWithZnode(old):
		// The znode may have been ahead of the metadata, in which case its change has been counted.
	default:
		c.countISRChange(t, cur, sampledState(old), sampledState(cur))
	}
}

// sampledState returns the state that a poll has seen, with its version if no later one can have been counted.
func sampledState(p *cluster.Partition) cluster.LeaderAndISR {
	state := cluster.LeaderAndISR{Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, Version: p.Version, ISR: p.ISR}
	if p.Unreadable || len(p.States) > 0 {
		state.Version = cluster.NoVersion
	}
	return state
}

func agreesWithZnode(p *cluster.Partition) bool {
	isr := p.States[len(p.States)-1].ISR
	return len(isr) == len(p.ISR) && countMissing(isr, p.ISR) == 0
}

// countISRChange counts the replicas that left or joined the ISR. Replicas that were removed from the assignment do
// not count.
func (c *Changes) countISRChange(t *cluster.Topic, p *cluster.Partition, from, to cluster.LeaderAndISR) {
	for _, r := range p.Replicas {
		before := slices.Contains(from.ISR, r)
		after := slices.Contains(to.ISR, r)
		switch {
		case before && slices.Contains(p.Adding, r) && to.LeaderEpoch > from.LeaderEpoch:
			// One reassignment has removed the replica, and the next one is adding it again.
		case before && !after && endsReassignment(p, from, to) && !slices.Contains(c.down, r):
			// A stalled reassignment looks like one that is ending, so a broker that is down still counts.
		case before && !after:
			c.addShrinks(to.Leader, r, 1)
		case !before && after:
			c.addExpands(to.Leader, cluster.ReplicaOf(t, p, r), 1)
		}
	}
	followers, times := unseenShrinks(p, from, to)
	for _, r := range followers {
		c.addShrinks(to.Leader, r, times)
		c.addExpands(to.Leader, cluster.ReplicaOf(t, p, r), times)
	}
}

// endsReassignment reports whether the controller has changed a znode after all new replicas had caught up. It removes
// the old replicas from the ISR before it removes them from the assignment.
func endsReassignment(p *cluster.Partition, from, to cluster.LeaderAndISR) bool {
	byController := to.Version != cluster.NoVersion && to.LeaderEpoch > from.LeaderEpoch
	return p.Reassigning && byController && countMissing(p.Adding, to.ISR) == 0
}

// unseenShrinks returns the followers that have certainly both left and joined the ISR between two reads of a znode,
// and how often. Each write of a leader either removes any number of followers, or appends one.
func unseenShrinks(p *cluster.Partition, from, to cluster.LeaderAndISR) (followers []int32, times int) {
	writes := leaderWrites(p, from, to)
	if writes < 2 || len(p.Replicas) > maxOrderedISR {
		return nil, 0
	}
	surplus := writes - countMissing(from.ISR, to.ISR) - countMissing(to.ISR, from.ISR)
	if len(p.Replicas) == 2 && surplus >= 2 {
		return slices.DeleteFunc(slices.Clone(p.Replicas), func(r int32) bool { return r == to.Leader }), surplus / 2
	}
	// At least one follower was out of sync. An odd surplus takes a write that has removed two.
	wereOut := 1
	if surplus%2 != 0 {
		wereOut = 2
	}
	stayed := min(countInOrder(from.ISR, to.ISR), max(len(p.Replicas)-wereOut, 0))
	appended := to.ISR[stayed:]
	// The order proves nothing if a leader cannot have produced it with these writes.
	if len(appended) >= writes || slices.Contains(appended, to.Leader) {
		return nil, 0
	}
	return slices.DeleteFunc(slices.Clone(appended), func(r int32) bool { return !slices.Contains(from.ISR, r) }), 1
}

// leaderWrites returns how often the leader has changed the ISR. It returns 0 without znodes, and if the controller
// has raised the leader epoch since, because the leader, the order and the assignment may have been different.
func leaderWrites(p *cluster.Partition, from, to cluster.LeaderAndISR) int {
	if from.Version == cluster.NoVersion || to.Leader == cluster.NoLeader {
		return 0
	}
	if from.LeaderEpoch != to.LeaderEpoch || to.LeaderEpoch != p.LeaderEpoch {
		return 0
	}
	return max(int(to.Version-from.Version), 0)
}

// countInOrder returns how many replicas at the start of an ISR were in an earlier one in the same order.
func countInOrder(earlier, isr []int32) int {
	n := 0
	for _, r := range earlier {
		if n < len(isr) && isr[n] == r {
			n++
		}
	}
	return n
}

// countMissing returns how many of the replicas are not in the ISR.
func countMissing(replicas, isr []int32) int {
	return lists.Count(replicas, func(r int32) bool { return !slices.Contains(isr, r) })
}

func (c *Changes) addShrinks(leader, follower int32, n int) {
	c.ISRShrinks[follower] += n
	c.ShrunkLinks[cluster.Link{Leader: leader, Follower: follower}] += n
}

func (c *Changes) addExpands(leader int32, follower cluster.Replica, n int) {
	c.ISRExpands[follower.Broker] += n
	c.ExpandedLinks[cluster.Link{Leader: leader, Follower: follower.Broker}] += n
	c.joined = append(c.joined, follower)
}
