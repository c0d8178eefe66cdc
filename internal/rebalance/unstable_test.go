package rebalance

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func unreliable(brokers ...int32) change {
	return func(c *scene) {
		for _, id := range brokers {
			c.objections = append(c.objections, cluster.Objection{Forbids: cluster.ForbidReplicas, Node: id, Reason: "it keeps failing"})
		}
	}
}

func TestUnstableCluster(t *testing.T) {
	sized := func(brokers, partitions int) change {
		return func(c *scene) { *c = *newScene(brokers, partitions) }
	}
	// Only brokers 0 to 3 keep replicas.
	emptied := both(sized(100, 1), func(c *scene) { c.topics = c.topics[:3] })
	gap := func(c *scene) {
		c.memory.Observer = NewObserver(c.policy.MaxAge)
		c.memory.Observer.Observe(c.snapshot(0))
		c.memory.Observer.Observe(c.snapshot(c.now))
	}
	trial := func(leader int32, proof cluster.Proof) change {
		return both(lagging(2, 3), amend(func(s *cluster.Snapshot) {
			s.Summary.LaggingLinks = map[cluster.Link]int{{Leader: 1, Follower: 2}: 1, {Leader: 1, Follower: 3}: 1}
			s.History.Leadership[leader] = cluster.Leadership{Proof: proof}
		}))
	}
	wrongClock := func(c *scene) {
		s := c.snapshot(0)
		ahead := cluster.CatchUp{LastInSync: t0.Add(time.Hour)}
		s.History.CatchUps = map[int32]cluster.CatchUp{2: ahead, 3: ahead}
		c.memory.Observer = NewObserver(c.policy.MaxAge)
		c.memory.Observer.Observe(s)
	}
	for name, tt := range map[string]struct {
		change    change
		isBlocked bool
	}{
		"two keep failing":        {recently(unreliable(2, 3)), true},
		"one of them restarts":    {both(recently(unreliable(2, 3)), restarting(2, false)), true},
		"1% of the replicas":      {both(sized(4, 50), recently(lagging(2, 3))), false},
		"2% of the brokers":       {both(sized(100, 1), recently(down(2, 3))), false},
		"most brokers are empty":  {both(emptied, recently(down(2, 3))), true},
		"empty brokers are down":  {both(emptied, recently(down(8, 9))), false},
		"a gap between the polls": {both(down(2, 3), gap), true},
		"the clock was ahead":     {both(down(2, 3), wrongClock), false},
		"lost in a trial":         {trial(1, cluster.FailedTrial), true},
		"the trial goes on":       {trial(1, cluster.OnTrial), false},
		"another broker's trial":  {trial(0, cluster.FailedTrial), false},
	} {
		c := newScene(4, 4)
		tt.change(c)
		b := c.decide().Blocked
		if isBlocked := b != nil && b.Reason == ClusterUnstable; isBlocked != tt.isBlocked {
			t.Errorf("%s: blocked by %+v", name, b)
		}
	}
}
