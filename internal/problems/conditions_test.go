package problems

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

func TestMovingReplicasNeedsTarget(t *testing.T) {
	const move = "or move replicas"
	checkVariants(t, func() *cluster.Snapshot {
		s := clustertest.WithDisks(clustertest.InRacks("--", clustertest.OnBrokers("t", 1, 1)), 10, 900)
		s.Broker(1).LogDirs[0].Logs["t"] = cluster.TopicLogs{Replicas: 1, Bytes: 990e6}
		return s
	}, []variant{
		{"it has room", nil, []string{move}},
		{"it is full", func(s *cluster.Snapshot, _ *cluster.Partition) { s.Broker(2).LogDirs[0].Usable = 10e6 }, []string{"!" + move}},
		{"it is down", func(s *cluster.Snapshot, _ *cluster.Partition) { clustertest.WithDown(s, 2) }, []string{"!" + move}},
		{"it has the partition", func(_ *cluster.Snapshot, p *cluster.Partition) { p.Replicas = []int32{1, 2} }, []string{"!" + move}},
	})
}

func TestFullDiskExplainsOnlyItsBroker(t *testing.T) {
	for _, stopped := range []int32{1, 2} {
		var tracker Tracker
		s := clustertest.WithDisks(clustertest.InRacks("--", clustertest.OnBrokers("t", 1, 1, 2)), 10, 900)
		tracker.Update(s)
		s = clustertest.WithDown(s, stopped)
		*s.Broker(stopped) = clustertest.Fenced(stopped)
		s.Problems, _, _ = tracker.Update(s)
		clustertest.Equal(t, "frees space", s.Problem(cluster.BrokerKey(stopped)).Advice.Has("free space"), stopped == 1)
	}
}

func TestOrderlyKRaftShutdown(t *testing.T) {
	s := clustertest.WithDown(clustertest.InRacks("---", clustertest.OnBrokers("t", 1, 1, 2, 3)), 3)
	*s.Broker(3) = clustertest.Fenced(3)
	clustertest.WantText(t, allAdvice(clustertest.WithVoters(s, 1, 2, 3)), "is starting or shutting down")
}

func TestSpreadingKeysNeedsSparePartition(t *testing.T) {
	s := clustertest.InRacks("-", clustertest.WithPartitions(2, clustertest.OnBrokers("t", 1, 1)))
	slow := cluster.Commit{Verdict: cluster.StatusSlow}
	for name, commits := range map[string][]cluster.Commit{
		"both are slow": {slow, slow},
		"one keeps up":  {slow, {Verdict: cluster.StatusOK}},
		"one is unused": {slow},
	} {
		g := &cluster.Group{Members: 2, Verdict: cluster.GroupVerdict{Status: cluster.StatusSlow}}
		g.Symptom = cluster.HotPartitions
		g.Topics = []cluster.GroupOffsets{{Topic: "t", Commits: commits}}
		clustertest.Equal(t, name, groupCause(s, g).advice.Has("spread keys"), name != "both are slow")
	}
}

func TestZooKeeperRulesOutRestart(t *testing.T) {
	for age, want := range map[time.Duration]string{time.Minute: "restarted recently", time.Hour: "!restarted recently"} {
		s := clustertest.InRacks("--", clustertest.OnBrokers("t", 1, 1, 2))
		clustertest.TopicOf(s, "t").Partitions[0].ISR = []int32{1}
		s.Broker(1).Registration.Registered = s.Finished.Add(-time.Hour)
		s.Broker(2).Registration.Registered = s.Finished.Add(-age)
		clustertest.WantText(t, allAdvice(s), want)
	}
}

func TestRestartInClusterOfTwo(t *testing.T) {
	const outage = "Prepare for an outage"
	checkVariants(t, func() *cluster.Snapshot {
		s := clustertest.InRacks("--", clustertest.OnBrokers("t", 1, 1, 2))
		s.Broker(1).LogDirs = []cluster.LogDir{{Path: "/a", Failed: true}}
		return s
	}, []variant{
		{"both are voters", func(s *cluster.Snapshot, _ *cluster.Partition) { clustertest.WithVoters(s, 1, 2) }, []string{outage}},
		{"the other is behind", func(_ *cluster.Snapshot, p *cluster.Partition) { p.ISR = []int32{1} }, []string{"!" + outage}},
	})
}

func TestProbeLeadership(t *testing.T) {
	s := &cluster.Snapshot{Probing: &cluster.Probing{}}
	p := clustertest.Part(0, []int32{1, 2, 3}, 3, []int32{2, 3})
	clustertest.Equal(t, "out of sync", returnLeadership(s, &p, 1).Steps[0].ID, "await probe leader")
	clustertest.Equal(t, "in sync", returnLeadership(s, &p, 2).Steps[0].ID, "allow probe election")
	s.Probing.ElectionErr = cluster.ErrPaused
	clustertest.Equal(t, "paused", returnLeadership(s, &p, 2).Steps[0].ID, "await resume")
}
