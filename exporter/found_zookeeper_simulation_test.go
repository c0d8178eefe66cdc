//go:build simulation

package exporter

import (
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/blocked"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/restart"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

// newFound returns a cluster whose ZooKeeper an instance with one flag can reach.
func newFound(t *testing.T) *oneFlag {
	o := newOneFlag(t, "3.9")
	o.IsZooKeeperOutOfReach = false
	o.stateFile = filepath.Join(t.TempDir(), "state.json")
	return o
}

func (o *oneFlag) stopServers(indexes ...int) {
	o.change(func() {
		for _, i := range indexes {
			o.StopVoter(o.ZooKeeper.Voters[i])
		}
	})
}

func (o *oneFlag) wantAlerts(within time.Duration, names ...string) {
	o.t.Helper()
	if got := o.firesWithin(within); !slices.Equal(got, names) {
		o.t.Errorf("got alerts %v, want %v; problems: %v", got, names, o.snapshot().Problems)
	}
}

func TestFoundZooKeeperGetsNoRequestsWithoutQuorum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.watch(config.Shard{}, "")
		if s := o.snapshot(); s.Ensemble == nil || len(s.Ensemble.Servers) != 3 || len(s.Problems) > 0 {
			t.Fatalf("got the ensemble %v, and %v", s.Ensemble, s.Problems)
		}
		o.stop()
		o.stopServers(0, 1)
		o.watch(config.Shard{}, "")
		o.wantAlerts(30*time.Minute, alert.ZooKeeperQuorumLost.Name)
		o.wantBlockedThreads(0)
		if o.snapshot().Summary.StatesKnown {
			t.Error("the frozen ISRs count as known")
		}
		o.setZooKeeper(true)
		time.Sleep(time.Minute)
		o.wantHealthy("after the outage")
	})
}

func TestFoundZooKeeperFallsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.watch(config.Shard{}, "")
		o.stopServers(0, 1)
		time.Sleep(2 * time.Minute)
		since := o.snapshot().Problem(cluster.KeyEnsemble).Since
		o.stopServers(2)
		o.wantAlerts(14*time.Minute, alert.ZooKeeperQuorumLost.Name)
		if p := o.snapshot().Problem(cluster.KeyEnsemble); !p.Since.Equal(since) {
			t.Errorf("the outage has ended in between: %v", p)
		}
		o.wantBlockedThreads(2)
		o.setZooKeeper(true)
		time.Sleep(90 * time.Second)
		o.wantHealthy("after the outage")
	})
}

func TestLosingSightOfZooKeeperIsNoPage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.watch(config.Shard{}, "")
		o.change(func() { o.IsZooKeeperOutOfReach = true })
		o.wantAlerts(20*time.Minute, alert.CollectorFailing.Name)
		if doubt := cluster.ControllerDoubt(o.snapshot()); doubt != "" {
			t.Errorf("got the doubt %q", doubt)
		}
		o.stop()
		o.setZooKeeper(false)
		o.watch(config.Shard{}, "")
		time.Sleep(time.Minute)
		o.wantAlerts(12*time.Minute, alert.ZooKeeperQuorumLost.Name)
		// The servers will not show the recovery, so evenkeel has to ask a broker again.
		o.setZooKeeper(true)
		time.Sleep(4 * time.Minute)
		if p := o.snapshot().Problem(cluster.KeyEnsemble); p != nil {
			t.Errorf("got %v after a broker has read ZooKeeper", p)
		}
		o.change(func() { o.IsZooKeeperOutOfReach = false })
		time.Sleep(time.Minute)
		o.wantHealthy("in sight again")
	})
}

func TestFailedServerStaysWhileOutOfSight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.watch(config.Shard{}, "")
		o.stopServers(0)
		o.wantAlerts(10*time.Minute, alert.ZooKeeperQuorumAtRisk.Name)
		o.change(func() { o.IsZooKeeperOutOfReach = true })
		time.Sleep(time.Minute)
		o.wantAlerts(time.Minute, alert.ZooKeeperQuorumAtRisk.Name)
	})
}

// Brokers that hang while ZooKeeper works would otherwise get two more requests after each poll.
func TestHealthyEnsembleFreesNoThread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.watch(config.Shard{}, "")
		o.change(func() { o.Failures[simulation.DescribeConfigs] = simulation.Failure{Err: simulation.ErrHangs} })
		time.Sleep(time.Minute)
		since := o.snapshot().ZooKeeperCheck.WaitingSince
		time.Sleep(12 * time.Minute)
		if c := o.snapshot().ZooKeeperCheck; !c.IsLost || !c.WaitingSince.Equal(since) {
			t.Errorf("got %+v, want a wait since %s", c, since)
		}
	})
}

func TestUnconfirmedServerIsOnlyANote(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.stopServers(2)
		o.watch(config.Shard{}, "")
		o.wantAlerts(20 * time.Minute)
		s := o.snapshot()
		if note := s.Problem(zooKeeperNote); note == nil || note.Severity != cluster.SeverityInfo || len(s.Ensemble.Servers) != 2 {
			t.Fatalf("got %v", s.Problems)
		}
		var impact restart.Impact
		restart.AddServerImpact(s, &impact, nil, false)
		if impact.Unknown == "" {
			t.Error("a restart check counts on the servers that happen to be known")
		}
		o.change(func() { o.StartVoter(o.ZooKeeper.Voters[2]) })
		time.Sleep(time.Hour)
		if s := o.snapshot(); len(s.Problems) > 0 || len(s.Ensemble.Servers) != 3 {
			t.Errorf("got %v after the server has started", s.Problems)
		}
	})
}

func TestHiddenNoteTurnsOffTheSearch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.watch(config.Shard{}, "")
		o.stop()
		o.watch(config.Shard{}, "hide_zookeeper_note: true")
		if e := o.snapshot().Ensemble; e != nil {
			t.Errorf("got %v", e)
		}
	})
}

func TestCommandFindsZooKeeperAfterAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		var store blocked.Store
		o.setZooKeeper(false)
		for range 5 {
			if s := o.runCommand(&store); s.Problem(cluster.KeyZooKeeperAccess) == nil {
				t.Errorf("got %v", s.Problems)
			}
		}
		o.wantBlockedThreads(2)
		o.setZooKeeper(true)
		if s := o.runCommand(&store); len(s.Problems) > 0 || cluster.ControllerDoubt(s) != "" {
			t.Errorf("got %v after the outage", s.Problems)
		}
	})
}

func TestInstanceStartsDuringAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.setZooKeeper(false)
		o.watch(config.Shard{}, "")
		time.Sleep(28 * time.Minute)
		o.setZooKeeper(true)
		time.Sleep(3 * time.Minute)
		o.wantHealthy("after the outage")
	})
}
