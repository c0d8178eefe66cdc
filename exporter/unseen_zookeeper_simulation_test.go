//go:build simulation

package exporter

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/exporter/commands"
	"github.com/evenkeel/evenkeel/internal/blocked"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

// The outages begin between the requests of the poll that reads the configs again.
func TestZooKeeperOutageWhileConfigsAreRead(t *testing.T) {
	for d := time.Duration(0); d < 250*time.Millisecond; d += 15 * time.Millisecond {
		checkUnseenOutage(t, 4*time.Minute+15*time.Second+d)
	}
}

// No broker can confirm ZooKeeper to a user with kafka_exporter's ACLs, so a timeout must not wait for that.
func TestTimeoutOfDeniedTopicConfigs(t *testing.T) {
	for _, brokers := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			o := newOneFlag(t, "3.9")
			o.Brokers = o.Brokers[:brokers]
			clear(o.Topics)
			o.CreateTopic(cluster.OffsetsTopic, 3, brokers)
			o.CreateTopic("orders", 3, brokers)
			o.setConfigsDenied(true)
			o.watch(config.Shard{}, "min_insync_replicas: 1")
			time.Sleep(3*time.Minute + 50*time.Second)
			o.change(func() { o.Failures[simulation.DescribeConfigs] = simulation.Failure{Err: simulation.ErrHangs} })
			time.Sleep(40 * time.Second)
			o.change(func() { clear(o.Failures) })
			if got := o.firesWithin(20 * time.Minute); len(got) > 0 {
				t.Errorf("%d brokers: got alerts %v", brokers, got)
			}

			// evenkeel does not know yet that its requests can block threads.
			o.setConfigsDenied(false)
			o.setZooKeeper(false)
			time.Sleep(20 * time.Minute)
			o.wantBlockedThreads(1)
		})
	}
}

func (o *oneFlag) setConfigsDenied(isDenied bool) {
	o.change(func() {
		for topic := range o.Topics {
			o.Denied[simulation.Resource{Kind: "config", Name: topic}] = isDenied
		}
	})
}

func TestElectionsOfUnseenZooKeeper(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOneFlag(t, "3.9")
		o.watch(config.Shard{}, "")
		for range 15 {
			o.setZooKeeper(false)
			o.wantAlerts(20 * time.Second)
			o.setZooKeeper(true)
			o.wantAlerts(31 * time.Second)
		}
		o.wantHealthy("after the elections")
	})
}

// loseRequest plays an outage that outlasts the connection of the unanswered request, and a restart of evenkeel.
func (o *oneFlag) loseRequest() {
	o.stateFile = filepath.Join(o.t.TempDir(), "state.json")
	o.interval = time.Minute
	o.watch(config.Shard{}, "")
	o.setZooKeeper(false)
	time.Sleep(simulation.MaxIdleTime + 10*time.Minute)
	o.wantAlerts(10 * time.Minute)
	o.stop()
	o.watch(config.Shard{}, "")
	time.Sleep(time.Hour)
	o.wantBlockedThreads(1)
	o.wantAlerts(time.Minute)
	if s := o.snapshot(); s.Problem(unreadConfigsNote) == nil || cluster.ControllerDoubt(s) == "" || !s.Summary.StatesKnown {
		o.t.Fatalf("got %v without any evidence of a recovery", s.Problems)
	}
}

func TestTopicConfigsResume(t *testing.T) {
	for name, prove := range map[string]func(o *oneFlag){
		"ISR":           func(o *oneFlag) { o.change(func() { o.Brokers[2].Lags = true }) },
		"topic":         func(o *oneFlag) { o.change(func() { o.CreateTopic("new", 1, 3) }) },
		"found":         func(o *oneFlag) { o.change(func() { o.IsZooKeeperOutOfReach = false }) },
		"restart check": func(o *oneFlag) { o.approvesRestart() },
		"waiting restart check": func(o *oneFlag) {
			_, _ = pollsFor(o.t.Context(), o.e.currentWatchers()[0], commands.RestartQuestion{IsRepeated: true}, true)(time.Now())
		},
		"advice": func(o *oneFlag) { _ = os.Remove(filepath.Join(filepath.Dir(o.stateFile), blocked.FileName)) },
		"topic during a restart": func(o *oneFlag) {
			o.stop()
			o.change(func() { o.CreateTopic("new", 1, 3) })
			o.watch(config.Shard{}, "")
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := newOneFlag(t, "3.9")
			o.loseRequest()
			o.setZooKeeper(true)
			prove(o)
			time.Sleep(time.Minute)
			o.change(func() {})
			time.Sleep(2 * time.Minute)
			if s := o.snapshot(); s.Problem(unreadConfigsNote) != nil || !s.Summary.MinISRKnown || cluster.ControllerDoubt(s) != "" {
				t.Errorf("%s: got %v", name, s.Problems)
			}
		})
	}
}

func TestRestartChecksInAnEndlessOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOneFlag(t, "3.9")
		o.loseRequest()
		for range 8 {
			if o.approvesRestart() {
				t.Error("got an approval without ZooKeeper")
			}
			time.Sleep(simulation.MaxIdleTime)
		}
		if byBroker := o.blockedByBroker(); slices.Max(byBroker) != 1 {
			t.Errorf("got %v blocked threads", byBroker)
		}
	})
}

// Each of them has its own state directory, and the same flags.
func TestInstancesSpreadTheirRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOneFlag(t, "3.9")
		for range 8 {
			o.watch(config.Shard{}, "")
		}
		o.setZooKeeper(false)
		time.Sleep(30 * time.Minute)
		o.wantBlockedThreads(8)
		if byBroker := o.blockedByBroker(); slices.Max(byBroker) == 8 {
			t.Errorf("got %v blocked threads", byBroker)
		}
	})
}
