package problems

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/security"
)

func TestStepsForUnreachableBroker(t *testing.T) {
	for _, c := range []struct {
		probe cluster.Probe
		want  advice.ID
	}{
		{cluster.Probe{Status: cluster.BrokerRefused}, "check process"},
		{cluster.Probe{Status: cluster.BrokerProtocolError}, "check listener"},
		{cluster.Probe{Status: cluster.BrokerAuthError}, "check SASL"},
		{cluster.Probe{Status: cluster.BrokerUnresolvable}, "check advertised name"},
		{cluster.Probe{Status: cluster.BrokerUnresolvable, Err: security.ErrNameGone}, "check host"},
	} {
		s := clustertest.InRacks("--", clustertest.OnBrokers("t", 1, 1, 2))
		s.Broker(2).Probe = c.probe
		s.Problems, _, _ = new(Tracker).Update(s)
		clustertest.Equal(t, "step", s.Problem(cluster.BrokerKey(2)).Advice.Steps[0].ID, c.want)
	}
}

func TestDownBrokerExplainsItsError(t *testing.T) {
	s := clustertest.WithDown(clustertest.InRacks("---", clustertest.OnBrokers("t", 1, 1, 2, 3)), 2)
	s.Broker(2).Probe.Status = cluster.BrokerTLSError
	clustertest.WantText(t, allAdvice(s), "TLS")
	*s.Broker(2) = clustertest.Fenced(2)
	s.Broker(2).Probe = cluster.Probe{Status: cluster.BrokerUnresolvable, Err: security.ErrNameGone}
	clustertest.WantText(t, allAdvice(s), "may be gone")
}

func TestStartNamesStoppedBrokers(t *testing.T) {
	s := clustertest.InRacks("-----", clustertest.OnBrokers("t", 1, 1, 2, 3, 4, 5))
	for _, id := range []int32{3, 4, 5} {
		s = clustertest.WithDown(s, id)
		s.Broker(id).Probe.Status = cluster.BrokerRefused
	}
	s.Broker(2).Probe.Status = cluster.BrokerTimeout
	s.Broker(3).Probe.Status = cluster.BrokerAlive
	clustertest.WantText(t, allAdvice(s), `Start brokers 4(,| and) 5\.`)
	clustertest.WithVoters(s, 1, 2, 4)
	s.Problems, _, _ = new(Tracker).Update(s)
	clustertest.Equal(t, "one is starting", s.Problem(cluster.KeyBrokersDown).Advice.Has("check starting broker"), true)
}

func TestStepsForOneBroker(t *testing.T) {
	for racks, isAlone := range map[string]bool{"-": true, "--": false} {
		s := clustertest.InRacks(racks, clustertest.OnBrokers("t", 1, 1), clustertest.OnBrokers("u", 1, int32(len(racks))))
		d := &detector{snapshot: s}
		clustertest.Equal(t, "warns of restarts", len(d.keepHealthyBrokers().Warnings) > 0, !isAlone)
		clustertest.Equal(t, "warns of other replicas", slices.Equal(d.keepData().Warnings, advice.KeepData.Warnings), !isAlone)
		clustertest.Equal(t, "checks the restart", d.checkRestart(1).Steps[0].Command != "", !isAlone)
		_, isSuspect := d.delaysAll([]int32{1})
		clustertest.Equal(t, "is slow itself", isSuspect, isAlone)
		s.HiddenTopics = true
		clustertest.Equal(t, "moves hidden replicas", d.canMoveReplicas(1), !isAlone)
		s.Mode = cluster.ModeKRaft
		s.LastVoters = []int32{1}
		clustertest.Equal(t, "warns of restarting a voter", len(d.keepHealthyBrokers().Warnings) > 0, !isAlone)
	}
}

func TestStepsForSilentVoters(t *testing.T) {
	s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(1), clustertest.Down(2), clustertest.Down(3))
	for want, voters := range map[string][]int32{"^$": {1}, "only controller": {2}, "network.$": {1, 2}, "cannot see.$": {1, 2, 3}} {
		s.LastVoters = voters
		var p finding
		(&detector{snapshot: s}).explainSilentVoters(&p)
		clustertest.WantText(t, p.Reason+advice.Advice{Steps: p.Advice.Steps}.Flat().String(), want)
	}
	s = clustertest.WithVoters(clustertest.InRacks("--", clustertest.OnBrokers("t", 1, 1, 2)), 1, 2)
	clustertest.WantText(t, s.RestartObstacle([]int32{1}, s.RestartImpact(1)).Repair, "needs every controller")
}

func TestStepsForStuckZooKeeper(t *testing.T) {
	for want, server := range map[string]cluster.Server{
		`disk of the ZooKeeper leader \(a\)`: {Name: "a", Mode: cluster.ModeStandalone},
		`disk of the ZooKeeper leader \(b\)`: {Name: "b", Mode: cluster.ModeLeader, Stats: map[string]float64{"zk_quorum_size": 2}},
		`Stop the ZooKeeper leader \(c\)`:    {Name: "c", Mode: cluster.ModeLeader, Stats: map[string]float64{"zk_quorum_size": 3}},
		`Stop the ZooKeeper leader \(d\)`:    {Name: "d", Mode: cluster.ModeLeader},
	} {
		s := clustertest.Unreadable(0, io.EOF)
		s.Ensemble = &cluster.Ensemble{Stuck: true, Servers: []cluster.Server{server}}
		clustertest.WantText(t, describeProblems(new(Tracker), s), want)
	}
}

func TestSpaceNeedsEvidence(t *testing.T) {
	s := clustertest.InRacks("---", clustertest.OnBrokers("t", 1, 1, 2, 3), clustertest.OnBrokers("u", 1, 2))
	metadata, _ := s.Metadata.Get()
	d := &detector{snapshot: s, metadata: metadata, alerts: alert.Table{alert.DiskFilling.Name: {}}}
	clustertest.Equal(t, "all brokers have its partition", d.canMoveReplicas(1), false)
	clustertest.Equal(t, "their space is unknown", d.canMoveReplicas(2), true)
	failed := cluster.Broker{LogDirs: []cluster.LogDir{{Failed: true}}}
	clustertest.Equal(t, "a failed disk lacks space", d.lacksSpace(&failed), true)
}

func TestStepsForMissingSources(t *testing.T) {
	s := clustertest.InRacks("-", clustertest.OnBrokers("t", 1, 1))
	s.Mode = cluster.ModeZooKeeper
	s.Unconfirmed = true
	s.Outcomes = map[cluster.Source]cluster.Outcome{cluster.SourceLogDirs: {Err: kafka.ErrWithheld}}
	s.Probing = &cluster.Probing{Unprobed: []int32{1}}
	s.ProbeTopic = clustertest.TopicOf(s, "t")
	clustertest.WantText(t, allAdvice(s), "set zookeeper.servers", "holding back its disk", "!holding back its writes")
}

func TestUnknownStartMayBeRecent(t *testing.T) {
	d := &detector{snapshot: clustertest.InRacks("-")}
	clustertest.Equal(t, "may have restarted", d.mayHaveRestarted(cluster.Broker{Registration: &cluster.Registration{}}), true)
}

func TestStepsAfterDiskForecast(t *testing.T) {
	for left, want := range map[time.Duration]string{time.Hour: "First free up", 3 * time.Hour: "!First free up"} {
		var tracker Tracker
		s := diskSnapshot(cluster.TopicSettings{}, cluster.LogDir{Path: "/a", Total: 100, Usable: 50, Full: clustertest.T0.Add(left)})
		tracker.Update(s)
		s.Broker(1).Probe.Status = cluster.BrokerRefused
		clustertest.WantText(t, describeProblems(&tracker, s), want)
	}
}

func TestStepsWithoutOtherBrokers(t *testing.T) {
	checkVariants(t, func() *cluster.Snapshot { return clustertest.InRacks("-", clustertest.OnBrokers("t", 1, 1)) }, []variant{
		{"minimum ISR", func(s *cluster.Snapshot, _ *cluster.Partition) {
			clustertest.TopicOf(s, "t").MinISR = 2
			clustertest.TopicOf(s, "t").StrictMinISR = true
		}, []string{"Add 1 broker"}},
		{"failed disk", func(s *cluster.Snapshot, _ *cluster.Partition) {
			s.HiddenTopics = true
			s.Broker(1).LogDirs = []cluster.LogDir{{Path: "/a", Failed: true}}
		}, []string{"repair the disk", "!replicated partitions"}},
	})
}

func TestStepsAfterMissedRestart(t *testing.T) {
	var tracker Tracker
	poll := func(at time.Duration) string {
		p := clustertest.Part(0, []int32{1, 2}, 1, []int32{1})
		s := clustertest.NewSnapshot(at, clustertest.Partitions(p), clustertest.Alive(1), clustertest.Alive(2))
		s.Broker(2).Registration.Registered = time.Time{}
		return describeProblems(&tracker, s)
	}
	poll(0)
	clustertest.WantText(t, poll(time.Hour), "!restarted recently")
	tracker.Update(clustertest.Unreadable(61*time.Minute, io.EOF))
	clustertest.WantText(t, poll(62*time.Minute), "restarted recently")
}

func TestStepsForNewID(t *testing.T) {
	s := clustertest.WithDown(clustertest.InRacks("---", clustertest.OnBrokers("t", 1, 1, 2)), 2)
	s.Broker(1).Address = "other:9092"
	clustertest.WantText(t, allAdvice(s), "move the replicas from broker 2")
}

func TestStepsForSlowGroup(t *testing.T) {
	g := &cluster.Group{Members: 1, Verdict: cluster.GroupVerdict{Status: cluster.StatusSlow}}
	g.Topics = []cluster.GroupOffsets{{Topic: "deleted"}, {Topic: "t", Commits: []cluster.Commit{{Verdict: cluster.StatusSlow}}}}
	s := clustertest.InRacks("-", clustertest.OnBrokers("t", 1, 1))
	clustertest.Equal(t, "consumers may be missing", groupCause(s, g).advice.Has("add partitions"), false)
	g.Symptom = cluster.HotPartitions
	clustertest.Equal(t, "each partition has one", groupCause(s, g).advice.Has("add partitions"), true)
}

func TestStepsWhileOnlyBrokerIsUnreachable(t *testing.T) {
	var tracker Tracker
	for _, status := range []cluster.BrokerStatus{cluster.BrokerRefused, cluster.BrokerUnresolvable} {
		s := clustertest.Unreadable(0, io.EOF)
		s.Brokers = []cluster.Broker{{ID: 1, Address: "h:9092", Probe: cluster.Probe{Status: status}}}
		s.BrokersProbed = 1
		s.Outcomes = map[cluster.Source]cluster.Outcome{cluster.SourceProbes: {Faults: []cluster.Fault{{Reason: string(status)}}}}
		s.Problems, _, _ = tracker.Update(s)
		clustertest.WantText(t, clustertest.Describe(s.Problems), "none of its messages")
		clustertest.Equal(t, "observed", s.Problem(cluster.BrokerKey(1)).Observed, true)
	}
}

func TestManyBrokersAreCounted(t *testing.T) {
	clustertest.WantText(t, nameAll([]int32{1, 2, 3, 4, 5, 6, 7}), "all 7")
}

func TestStepNamesFollower(t *testing.T) {
	clustertest.WantText(t, checkFetchers(2).Steps[0].Text, "follower 2")
}

func TestStoppedServersAreStartedFirst(t *testing.T) {
	failed := failedServers{{name: "a", lacksQuorum: true}, {name: "b", isDown: true}}
	clustertest.Equal(t, "first step", failed.advice().Steps[0].ID, "start servers")
}

func TestRunningBrokerNeedsNoSpaceFirst(t *testing.T) {
	s := clustertest.InRacks("---", clustertest.OnBrokers("t", 1, 1, 2, 3), clustertest.OnBrokers("u", 1, 2))
	var tracker Tracker
	tracker.Update(clustertest.WithDisks(s, 10, 900, 900))
	s.Broker(1).Probe.Status = cluster.BrokerAuthError
	s.Problems, _, _ = tracker.Update(s)
	clustertest.Equal(t, "a running broker needs space first", s.Problem(cluster.BrokerKey(1)).Advice.Has("free space"), false)
}
