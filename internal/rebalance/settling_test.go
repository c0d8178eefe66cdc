package rebalance

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// restarted gives broker 0 a restart of a minute that ended some time ago. The function may change it.
func restarted(ago time.Duration, amend func(*cluster.Restart)) change {
	return func(c *scene) {
		ended := t0.Add(c.now - ago)
		r := cluster.Restart{Stopped: ended.Add(-time.Minute), Started: ended, Ended: ended}
		amend(&r)
		c.restarts = map[string][]cluster.Restart{"0": append(c.restarts["0"], r)}
	}
}

func TestOrderlyRestartNeedNotSettle(t *testing.T) {
	orderly := func(*cluster.Restart) {}
	crash := func(r *cluster.Restart) { r.IsSuspect = true }
	justNow := restarted(time.Minute, orderly)
	failedTrial := func(c *scene) {
		c.memory.Observer = c.observed(time.Minute)
		s := c.snapshot(c.now)
		s.History.Leadership[0] = cluster.Leadership{Proof: cluster.FailedTrial}
		c.memory.Observer.Observe(s)
		c.memory.Observer.Observe(c.snapshot(c.now))
	}
	problemUntil := func(ago time.Duration) change {
		healed := func(c *scene) { c.objections = nil }
		return both(func(c *scene) { c.memory.Observer = nil }, since(ago+time.Minute, troubled(0)), since(ago, healed),
			since(2*time.Minute, down(0)), since(time.Minute, both(func(c *scene) { c.brokers = newScene(3, 4).brokers }, justNow)))
	}
	rejoined := amend(func(s *cluster.Snapshot) { s.History.StableSince = map[int32]time.Time{0: s.Finished.Add(-poll)} })
	for name, tt := range map[string]struct {
		change    change
		isElected bool
	}{
		"orderly":               {justNow, true},
		"just in sync":          {both(restarted(0, orderly), observedFor(0)), true},
		"long after a crash":    {both(restarted(13*time.Minute, crash), justNow), true},
		"long after a problem":  {problemUntil(13 * time.Minute), true},
		"right after a problem": {problemUntil(11 * time.Minute), false},
		"no restart":            {nothing, false},
		"explicit settle":       {both(justNow, func(c *scene) { c.policy.TrustsRestarts = false }), false},
		"crash":                 {restarted(time.Minute, crash), false},
		"out of turn":           {restarted(time.Minute, func(r *cluster.Restart) { r.IsOutOfTurn = true }), false},
		"right after a crash":   {both(restarted(11*time.Minute, crash), justNow), false},
		"catching up":           {restarted(time.Minute, func(r *cluster.Restart) { r.Ended = time.Time{} }), false},
		"less than a poll":      {restarted(0, func(r *cluster.Restart) { r.Stopped = r.Ended.Add(-poll + 1) }), false},
		"not watched since":     {both(justNow, observedFor(30*time.Second)), false},
		"ready a poll later":    {both(justNow, observedFor(45*time.Second)), true},
		"unstable since":        {both(justNow, rejoined), false},
		"failed trial since":    {both(justNow, failedTrial), false},
		"backoff":               {both(justNow, lost(15*time.Minute)), false},
		"reordering":            {both(justNow, func(c *scene) { c.policy.Manual = &Manual{Reorder: true} }), false},
	} {
		c := newScene(3, 4)
		c.policy.TrustsRestarts = true
		c.policy.Interval = poll
		c.memory.Observer = c.observed(time.Minute)
		tt.change(c)
		e := &evaluation{s: c.snapshot(c.now), p: &c.policy, m: &c.memory, settling: map[int32]time.Duration{}}
		isElected := len(c.decide().Candidates) == 4
		if c.policy.Manual.reorders() {
			message, _ := e.unsettled(&Candidate{Topic: "t00"})
			isElected = message == ""
		}
		if isElected != tt.isElected {
			t.Errorf("%s: got %+v", name, c.decide())
		}
	}
}
