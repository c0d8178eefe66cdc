package replication_test

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/problemstest"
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
		clustertest.WantText(t, clustertest.Describe(problemstest.Problems(s)), want)
		if got := s.Problem(cluster.KeyReplicasLag).Brokers; !slices.Equal(got, c.blocks) {
			t.Errorf("%s: brokers %v get no leaders, want %v", want, got, c.blocks)
		}
	}
}

// TestFailedDiskWithHiddenTopic has offline replicas that are known for one topic only. At first, a shutdown explains them.
func TestFailedDiskWithHiddenTopic(t *testing.T) {
	visible := clustertest.OnBrokers("t", 1, 2, 1)
	visible.Partitions[0].ISR = []int32{2}
	visible.Partitions[0].Offline = []int32{1}
	hidden := clustertest.OnBrokers("u", 1, 2, 1)
	hidden.Partitions[0].ISR = []int32{2}
	var tracker problems.Tracker
	for poll, want := range []bool{false, false, false, true} {
		s := clustertest.InRacks("--", visible, hidden)
		s.Finished = s.Finished.Add(time.Duration(poll) * 30 * time.Second)
		metadata, _ := s.Metadata.Get()
		metadata.OfflineReplicasKnown = false
		s.Problems, _, _ = tracker.Update(s)
		got := slices.ContainsFunc(s.Problem(cluster.KeyReplicasLag).Claims, func(c cluster.Claim) bool { return c.ID == cluster.ClaimFailedDisk })
		if got != want {
			t.Errorf("poll %d: the disk is blamed: %t, want %t", poll, got, want)
		}
	}
}

func TestZooKeeperRulesOutRestart(t *testing.T) {
	for age, want := range map[time.Duration]string{time.Minute: "restarted recently", time.Hour: "!restarted recently"} {
		s := clustertest.InRacks("--", clustertest.OnBrokers("t", 1, 1, 2))
		clustertest.TopicOf(s, "t").Partitions[0].ISR = []int32{1}
		s.Broker(1).Registration.Registered = s.Finished.Add(-time.Hour)
		s.Broker(2).Registration.Registered = s.Finished.Add(-age)
		clustertest.WantText(t, problemstest.AllAdvice(s), want)
	}
}

func TestStepsAfterMissedRestart(t *testing.T) {
	var tracker problems.Tracker
	poll := func(at time.Duration) string {
		p := clustertest.Part(0, []int32{1, 2}, 1, []int32{1})
		s := clustertest.NewSnapshot(at, clustertest.Partitions(p), clustertest.Alive(1), clustertest.Alive(2))
		s.Broker(2).Registration.Registered = time.Time{}
		return problemstest.Describe(&tracker, s)
	}
	poll(0)
	clustertest.WantText(t, poll(time.Hour), "!restarted recently")
	tracker.Update(clustertest.Unreadable(61*time.Minute, io.EOF))
	clustertest.WantText(t, poll(62*time.Minute), "restarted recently")
}
