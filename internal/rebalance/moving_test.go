package rebalance

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

func TestWaitSkipsMovingPartitions(t *testing.T) {
	for name, test := range map[string]struct {
		waits      bool
		partitions int
		proof      cluster.Proof
		skipped    int
		isBlocked  bool
	}{
		"without --wait":               {false, 3, cluster.Proven, 0, true},
		"others are left for a trial":  {true, 3, cluster.Untried, 1, false},
		"nothing is left for a trial":  {true, 1, cluster.Untried, 1, true},
		"the broker has passed":        {true, 1, cluster.Proven, 1, false},
		"the broker has failed":        {true, 1, cluster.FailedTrial, 1, true},
		"the broker has no partitions": {true, 0, cluster.Untried, 0, false},
	} {
		c := newScene(3, test.partitions)
		if test.partitions > 0 {
			c.topics[0].Partitions[0].Reassigning = true
		}
		c.amend = func(s *cluster.Snapshot) { s.History.Leadership[0] = cluster.Leadership{Proof: test.proof} }
		c.policy.Manual = &Manual{Broker: new(int32(0)), AwaitsProof: test.waits}
		d := c.decide()
		isBlocked := len(d.Blocks()) > 0
		if d.Moving != test.skipped || isBlocked != test.isBlocked || len(d.Plan()) != max(test.partitions-1, 0) {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

func TestMoveBeginsDuringARun(t *testing.T) {
	for waits, want := range map[bool]Result{true: Success, false: Partial} {
		synctest.Test(t, func(t *testing.T) {
			g := newStage(t, 3)
			r := g.start(quick(config.ModeOff), nil, newStore(), NewJournal(nil, nil))
			time.Sleep(2 * time.Minute)
			m := Manual{AwaitsProof: waits}
			d := r.Plan(t.Context(), m)
			g.mu.Lock()
			g.scene.topics[0].Partitions[0].Reassigning = true
			g.mu.Unlock()
			run, err := r.Elect(t.Context(), m, d)
			if err != nil || run.Result != want || run.Counts[Restored] != 2 || (run.Moving == 1) != waits {
				t.Errorf("waits %t: %+v, %v", waits, run, err)
			}
		})
	}
}
