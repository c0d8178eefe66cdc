package problems

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
	"github.com/evenkeel/evenkeel/internal/tracking"
)

func TestWhoIsBlamedForLag(t *testing.T) {
	for want, c := range map[string]struct {
		racks  string
		isCut  func(leader, follower int32) bool
		blocks []int32
	}{
		"Broker 1 .* lost its followers.*evenkeel moved":    {"---", func(l, _ int32) bool { return l == 1 }, []int32{1}},
		"Broker 2 .* lost its followers .*brokers 1, 3 [|]": {"---", func(l, f int32) bool { return l == 2 || f == 2 }, []int32{2}},
		"Brokers 2, 3 have lost their":                      {"------", func(l, _ int32) bool { return l == 2 || l == 3 }, []int32{2, 3}},
		"Broker 2 .* replicas on broker 5":                  {"------", func(l, f int32) bool { return l == 2 || f == 5 }, []int32{2}},
		"Replicas on broker 3 are":                          {"---", func(_, f int32) bool { return f == 3 }, nil},
		"Replicas on brokers 2, 3 are":                      {"---", func(_, f int32) bool { return f != 1 }, nil},
		"between broker 2 and broker 3":                     {"---", func(l, f int32) bool { return l+f == 5 }, nil},
		"from broker 1 to broker 2 .*cannot tell":           {"--", func(l, _ int32) bool { return l == 1 }, nil},
	} {
		all := []int32{1, 2, 3, 4, 5, 6}[:len(c.racks)]
		topic := clustertest.WithMinISR(clustertest.Topic("t"), 2)
		for _, leader := range all {
			isr := slices.DeleteFunc(slices.Clone(all), func(id int32) bool { return id != leader && c.isCut(leader, id) })
			// The second partition is idle, so it stays in sync.
			topic.Partitions = append(topic.Partitions, clustertest.Part(2*leader, all, leader, isr), clustertest.Part(2*leader+1, all, leader, all))
		}
		s := clustertest.InRacks(c.racks, topic)
		s.Elected = map[int32]time.Time{1: s.Finished.Add(-time.Minute), 2: s.Finished.Add(-time.Hour)}
		// A follower that was restarted does not clear its leader.
		s.History.CatchingUp = map[int32]bool{3: c.blocks != nil}
		clustertest.WantText(t, clustertest.Describe(detect(s)), want)
		if got := s.Problem(cluster.KeyReplicasLag).Brokers; !slices.Equal(got, c.blocks) {
			t.Errorf("%s: brokers %v get no leaders, want %v", want, got, c.blocks)
		}
	}
}

func TestSlowBroker(t *testing.T) {
	const ms = time.Millisecond
	const timeout = 5 * time.Second
	for name, c := range map[string]struct {
		isDelayed  func(poll, broker int) bool
		delay      time.Duration
		wasStalled bool
		fires      bool
	}{
		"always slow":         {isDelayed: func(_, b int) bool { return b == 0 }, delay: time.Second, fires: true},
		"stuttering":          {isDelayed: func(p, b int) bool { return b == 0 && p%3 == 1 }, delay: 300 * ms, fires: true},
		"timeouts in between": {isDelayed: func(p, b int) bool { return b == 0 && p%2 == 1 }, delay: timeout, fires: true},
		"others follow":       {isDelayed: func(p, b int) bool { return b == 0 || p > 8 }, delay: time.Second, fires: true},
		"one pause":           {isDelayed: func(p, b int) bool { return b == 0 && p == 5 }, delay: 4 * time.Second},
		"one bad minute":      {isDelayed: func(p, b int) bool { return b == 0 && p/4 == 1 }, delay: time.Second},
		"distant region":      {isDelayed: func(_, b int) bool { return b == 0 }, delay: 350 * ms},
		"only relatively":     {isDelayed: func(p, b int) bool { return b == 0 && p > 0 }, delay: 100 * ms},
		"all brokers":         {isDelayed: func(p, _ int) bool { return p > 0 }, delay: time.Second},
		"all brokers in turn": {isDelayed: func(p, b int) bool { return p%3 == b }, delay: time.Second},
		"overloaded evenkeel": {isDelayed: func(_, b int) bool { return b == 0 }, delay: time.Second, wasStalled: true},
	} {
		counters := tracking.NewCounters()
		counters.SlowResponse = time.Duration(alert.BrokerSlow.Threshold * float64(time.Second))
		var tracker Tracker
		fires := false
		for poll := range 60 {
			s := clustertest.NewSnapshot(time.Duration(poll)*15*time.Second, clustertest.Metadata(), clustertest.Brokers("up up up")...)
			for i := range s.Brokers {
				s.Brokers[i].Probe.Took = 2 * ms
				if c.isDelayed(poll, i) {
					s.Brokers[i].Probe.Took += c.delay
					s.Brokers[i].Probe.WasStalled = c.wasStalled
				}
				if s.Brokers[i].Probe.Took > timeout {
					s.Brokers[i].Probe.Status = cluster.BrokerTimeout
				}
			}
			counters.Observe(s, tracking.Changes{})
			current, _, _ := tracker.Update(s)
			fires = fires || slices.ContainsFunc(lifecycle.ActiveAlerts(current), func(a cluster.AlertState) bool { return a.Fires.Before(s.Finished) })
		}
		clustertest.Equal(t, name, fires, c.fires)
	}
}

func TestRunningServersAreNotStarted(t *testing.T) {
	s := clustertest.WithDown(clustertest.InRacks("----", clustertest.OnBrokers("t", 1, 1, 2, 3, 4)), 2)
	clustertest.WantText(t, allAdvice(s), "Broker 2 .* is running", "network", "!Start")
	clustertest.WantText(t, allAdvice(clustertest.WithDown(s, 3)), "connectivity from brokers 2, 3", "!Start")
	s = clustertest.InRacks("-", clustertest.OnBrokers("t", 1, 1))
	s.Ensemble = &cluster.Ensemble{Servers: []cluster.Server{{Name: "zk", Mode: cluster.ModeNotServing, Status: cluster.ServerNotServing}}}
	clustertest.WantText(t, allAdvice(s), "can be reached from server zk", "!Start")
}
