//go:build simulation

package exporter

import (
	"errors"
	"io"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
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
		o.wantBlockedThreads(0)
		o.setZooKeeper(true)
		time.Sleep(90 * time.Second)
		o.wantHealthy("after the outage")
	})
}

// Each sidecar has its own state directory.
func TestSidecarsBlockNoThreadOnceZooKeeperIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.interval = time.Minute
		for range 4 {
			o.stateFile = filepath.Join(t.TempDir(), "state.json")
			o.watch(config.Shard{}, "")
			time.Sleep(time.Second)
		}
		o.setZooKeeper(false)
		time.Sleep(20 * time.Minute)
		o.wantBlockedThreads(0)
	})
}

func TestServerThatIsDownAtTheStartCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.stopServers(2)
		if s := o.runCheck(); s.Problem(cluster.KeyEnsemble) == nil || len(s.Ensemble.Servers) != 3 {
			t.Errorf("a command got %v", s.Problems)
		}
		o.watch(config.Shard{}, "")
		o.wantAlerts(10*time.Minute, alert.ZooKeeperQuorumAtRisk.Name)
		o.change(func() { o.StartVoter(o.ZooKeeper.Voters[2]) })
		time.Sleep(20 * time.Second)
		if s := o.snapshot(); !s.Ensemble.Servers[2].Mode.Serving() {
			t.Errorf("got %v after the server has started", s.Ensemble.Servers)
		}
	})
}

func TestSearchTriesAgainInTheNextPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.Failures[simulation.DescribeConfigs] = simulation.Failure{Err: io.EOF}
		o.watch(config.Shard{}, "")
		if u := o.snapshot().UnseenZooKeeper; !errors.Is(u.Obstacle, io.EOF) {
			t.Errorf("got the obstacle %v", u.Obstacle)
		}
		o.change(func() { clear(o.Failures) })
		time.Sleep(o.interval + time.Second)
		if o.snapshot().Ensemble == nil {
			t.Error("ZooKeeper was not found")
		}
	})
}

func TestServerWithoutQuorumCountsUnconfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.stopServers(0, 1)
		if p := o.runCheck().Problem(cluster.KeyEnsemble); p == nil || p.Severity != cluster.SeverityCritical {
			t.Errorf("a command got %v", p)
		}
		o.watch(config.Shard{}, "")
		o.wantAlerts(10*time.Minute, alert.ZooKeeperQuorumLost.Name)
		o.wantBlockedThreads(0)

		// The silence of the last server does not end the outage.
		o.stopServers(2)
		time.Sleep(20 * time.Minute)
		o.wantAlerts(time.Minute, alert.ZooKeeperQuorumLost.Name)
		o.wantBlockedThreads(1)
		o.setZooKeeper(true)
		time.Sleep(time.Minute)
		o.wantHealthy("after the outage")
	})
}

func TestFoundZooKeeperBeginsToRequireALogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.watch(config.Shard{}, "")
		o.change(func() { o.Failures[simulation.BrokerZnodes] = simulation.Failure{Err: zk.ErrNoAuth} })
		o.wantAlerts(20 * time.Minute)
		o.wantHealthy("without a login")
		if u := o.snapshot().UnseenZooKeeper; u == nil || !errors.Is(u.Obstacle, zk.ErrNoAuth) {
			t.Errorf("got %+v", u)
		}
	})
}

func TestFoundZooKeeperDeniesItsTopics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newFound(t)
		o.Failures[simulation.TopicZnodes] = simulation.Failure{Err: zk.ErrNoAuth}
		if s := o.runCheck(); !s.IsStatusKnown() || !errors.Is(s.UnseenZooKeeper.Obstacle, zk.ErrNoAuth) {
			t.Errorf("a command got %v", s.Problems)
		}
		o.watch(config.Shard{}, "")
		o.wantAlerts(20 * time.Minute)
		o.wantHealthy("without a login")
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
