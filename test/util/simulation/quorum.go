package simulation

import (
	"slices"
	"time"
)

// Quorum is a ZooKeeper ensemble or the KRaft controllers. It has no voters if the cluster never had it.
type Quorum struct {
	Voters []*Voter
	leader int
}

func newQuorum() Quorum { return Quorum{Voters: []*Voter{{}, {}, {}}} }

// Exists reports whether the quorum has voters.
func (q *Quorum) Exists() bool { return len(q.Voters) > 0 }

// HasMajority reports whether most voters run, not counting the given ones.
func (q *Quorum) HasMajority(without ...*Voter) bool {
	running := 0
	for _, v := range q.Voters {
		if v.Runs() && !slices.Contains(without, v) {
			running++
		}
	}
	return 2*running > len(q.Voters)
}

func (q *Quorum) electLeader() {
	if q.HasMajority() && !q.Voters[q.leader].Runs() {
		q.leader = slices.IndexFunc(q.Voters, (*Voter).Runs)
	}
	q.followLeader()
}

// followLeader lets each voter that has lost its leader look for one, and serve once it has found it.
func (q *Quorum) followLeader() {
	for _, v := range q.Voters {
		var leader *Voter
		if v.Runs() && q.HasMajority() {
			leader = q.Voters[q.leader]
		}
		if leader == v.leader {
			continue
		}
		if v.leader != nil {
			v.lostLeaders++
		}
		v.leader = leader
		v.ServingSince = time.Now()
	}
}

// Voter is a ZooKeeper server or a KRaft controller.
type Voter struct {
	// Stopped is when it was stopped. It is zero while the voter runs.
	Stopped time.Time
	// Outstanding is how many requests wait in a ZooKeeper server.
	Outstanding int
	// ServingSince is when the voter has found its leader. It is only valid while it has one.
	ServingSince time.Time

	leader *Voter
	// lostLeaders counts the elections of its process, apart from the first.
	lostLeaders int
}

// Runs reports whether the voter runs.
func (v *Voter) Runs() bool { return v.Stopped.IsZero() }

// StopVoter stops a voter.
func (c *Cluster) StopVoter(v *Voter) {
	if v.Runs() {
		v.Stopped = time.Now()
	}
	c.control()
	c.fireWatches()
}

// StartVoter starts a voter.
func (c *Cluster) StartVoter(v *Voter) {
	if !v.Runs() {
		v.lostLeaders = 0
	}
	v.Stopped = time.Time{}
	c.control()
}

// HasQuorum reports whether the metadata of the cluster can change. KRaft controllers need no ZooKeeper for that.
func (c *Cluster) HasQuorum() bool {
	if c.Controllers.Exists() {
		return c.Controllers.HasMajority()
	}
	return c.ZooKeeper.HasMajority()
}
