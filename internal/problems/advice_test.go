package problems

import (
	"regexp"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/config"
)

// allAdvice returns all that the problems say about a snapshot, which the test may have changed.
func allAdvice(s *cluster.Snapshot) string {
	metadata, _ := s.Metadata.Get()
	s.Summary = cluster.Summarize(metadata, s.Brokers)
	return describeProblems(new(Tracker), s)
}

// describeProblems updates a tracker, and returns all that its problems say.
func describeProblems(tracker *Tracker, s *cluster.Snapshot) string {
	current, _, _ := tracker.Update(s)
	return clustertest.Describe(current)
}

// variant changes a snapshot and the first partition of its topic t.
type variant = struct {
	Name   string
	Change func(s *cluster.Snapshot, p *cluster.Partition)
	Want   []string
}

// checkVariants checks what the problems say about each variant of a snapshot.
func checkVariants(t *testing.T, base func() *cluster.Snapshot, variants []variant) {
	for _, v := range variants {
		t.Run(v.Name, func(t *testing.T) {
			s := base()
			if v.Change != nil {
				v.Change(s, clustertest.TopicOf(s, "t").Partition(0))
			}
			clustertest.WantText(t, allAdvice(s), v.Want...)
		})
	}
}

func TestAdviceOnFailedDisk(t *testing.T) {
	const (
		keep    = "Do NOT start (the|a) broker with an empty disk"
		replace = "[Rr]eplace the disk"
	)
	checkVariants(t, func() *cluster.Snapshot {
		topic := clustertest.OnBrokers("t", 1, 1, 2, 3)
		topic.Partitions[0] = clustertest.Part(0, []int32{1, 2, 3}, cluster.NoLeader, []int32{1})
		topic.Partitions[0].Offline = []int32{1}
		s := clustertest.InRacks("---", topic, clustertest.OnBrokers("u", 1, 1, 2, 3))
		s.Broker(1).LogDirs = []cluster.LogDir{{Path: "/a", Failed: true}}
		return s
	}, []variant{
		{"two candidates", nil, []string{"(?s)" + keep + ".*To preserve the data.*kafka-dump-log.*stop any brokers.*block writes.*LOSE", "!UNCLEAN"}},
		{"one of two candidates is down", func(s *cluster.Snapshot, _ *cluster.Partition) { clustertest.WithDown(s, 3) }, []string{"kafka-dump-log", "!UNCLEAN"}},
		{"one candidate", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.Replicas = []int32{1, 2}
		}, []string{"(?s)" + keep + ".*To preserve the data.*LOSE.*UNCLEAN", "!" + replace, "!safely now"}},
		{"the broker does not say so", func(s *cluster.Snapshot, _ *cluster.Partition) { s.Broker(1).LogDirs = nil }, []string{"^critical.*" + keep}},
		{"two failed disks", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.ISR = nil
			p.ELR = []int32{1, 2}
			p.Offline = p.ELR
		}, []string{"UNCLEAN", "!Bring broker"}},
		{"an eligible leader", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.ISR = nil
			p.ELR = []int32{1}
			p.Replicas = []int32{1, 2}
		}, []string{keep, "UNCLEAN"}},
		{"before the controller knows", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.Leader = 1
			p.Offline = nil
		}, []string{keep, "!" + replace}},
		{"another copy is down", func(s *cluster.Snapshot, p *cluster.Partition) {
			p.ISR = []int32{1, 2}
			s.Broker(2).Registration = nil
		}, []string{keep, "Bring broker 2 back", "!UNCLEAN"}},
		{"one replica", func(_ *cluster.Snapshot, p *cluster.Partition) { p.Replicas = p.ISR }, []string{"LOSE all messages in partition t-0", "!kafka-"}},
		{"an old release", func(s *cluster.Snapshot, p *cluster.Partition) {
			s.Release = "2.3"
			p.Replicas = []int32{1, 2}
		}, []string{"LOSE", "!UNCLEAN"}},
		{"the broker has exited", func(s *cluster.Snapshot, _ *cluster.Partition) { s.Brokers[0] = clustertest.Down(1) }, []string{"is down.*" + keep}},
		{"others are in sync", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.Leader = 2
			p.ISR = []int32{2, 3}
		}, []string{"--restart=1\n.*" + replace, "!" + keep}},
		{"topics are hidden", func(s *cluster.Snapshot, p *cluster.Partition) {
			p.Leader = 2
			p.ISR = []int32{2, 3}
			s.HiddenTopics = true
		}, []string{keep, "!" + replace}},
		{"the restart stops writes", func(s *cluster.Snapshot, _ *cluster.Partition) { clustertest.TopicOf(s, "u").MinISR = 3 }, []string{"Broker 1 cannot be stopped safely now"}},
	})
}

func TestStartOrder(t *testing.T) {
	const (
		first   = `Broker 1 .*(is down|lost contact).*\| `
		second  = `Broker 2 .*(is down|lost contact).*\| `
		both    = `brokers are down.*\| `
		order   = "Start broker 1 first.*partition t-0.*broker 2 the leader.*LOSE"
		disable = "There may be no safe order.*enable=false.*LOSE"
		unknown = "If partitions are offline, first.*LOSE"
	)
	checkVariants(t, func() *cluster.Snapshot {
		s := clustertest.WithDown(clustertest.WithDown(clustertest.InRacks("---", clustertest.OnBrokers("t", 1, 1, 2), clustertest.OnBrokers("u", 1, 3, 2, 1)), 1), 2)
		clustertest.TopicOf(s, "t").Partitions[0] = clustertest.Part(0, []int32{1, 2}, cluster.NoLeader, []int32{1})
		clustertest.TopicOf(s, "t").UncleanElection = new(true)
		return s
	}, []variant{
		{"enabled", nil, []string{"!" + first + ".*LOSE", second + order, both + order, "!first.*first"}},
		{"unknown config", func(s *cluster.Snapshot, _ *cluster.Partition) { clustertest.TopicOf(s, "t").UncleanElection = nil }, []string{second + order}},
		{"disabled", func(s *cluster.Snapshot, _ *cluster.Partition) {
			clustertest.TopicOf(s, "t").UncleanElection = new(false)
		}, []string{"!LOSE"}},
		{"both are complete", func(_ *cluster.Snapshot, p *cluster.Partition) { p.ELR = []int32{2} }, []string{"!LOSE"}},
		{"none is known to be complete", func(_ *cluster.Snapshot, p *cluster.Partition) { p.ISR = nil }, []string{first + unknown, second + unknown}},
		{"hidden topics", func(s *cluster.Snapshot, _ *cluster.Partition) { s.HiddenTopics = true }, []string{first + unknown, second + disable}},
		{"each waits for the other", func(s *cluster.Snapshot, _ *cluster.Partition) {
			clustertest.TopicOf(s, "u").Partitions[0] = clustertest.Part(0, []int32{1, 2}, cluster.NoLeader, []int32{2})
			clustertest.TopicOf(s, "u").UncleanElection = new(true)
		}, []string{first + disable, second + disable, both + disable, `!Start broker \d`}},
		{"the complete replica's disk has failed", func(s *cluster.Snapshot, p *cluster.Partition) {
			s.Brokers[0] = clustertest.Alive(1)
			p.Offline = []int32{1}
		}, []string{second + "Repair broker 1 first"}},
		{"the stale replica's disk has failed", func(s *cluster.Snapshot, p *cluster.Partition) {
			s.Brokers[1] = clustertest.Alive(2)
			s.Broker(2).LogDirs = []cluster.LogDir{{Path: "/a", Failed: true}}
			p.Offline = []int32{2}
		}, []string{`failed log directory.*\| ` + order}},
	})
}

func TestAdviceKeepsZooKeeperData(t *testing.T) {
	const warning = ".*Do NOT start a ZooKeeper server with an empty data directory"
	leader := cluster.Server{Mode: cluster.ModeLeader, Status: cluster.ServerOK}
	follower := cluster.Server{Mode: cluster.ModeFollower, Status: cluster.ServerOK}
	alone := cluster.Server{Mode: cluster.ModeNotServing, Status: cluster.ServerNotServing}
	silent := cluster.Server{Mode: cluster.ModeUnreachable, Status: cluster.ServerTimeout}
	for want, servers := range map[string][]cluster.Server{
		"cannot reach ZooKeeper" + warning: {silent, silent, silent},
		"has no quorum" + warning:          {alone, silent, silent},
		"is not available" + warning:       {leader, follower, silent},
		"may already have lost" + warning:  {leader, silent, silent},
		"2 leaders.*back up the data":      {leader, {Name: "z2", Address: "z2", Mode: cluster.ModeLeader, Status: cluster.ServerOK}},
	} {
		s := clustertest.InRacks("-")
		s.Registrations = new(cluster.Snapshot).Registrations
		s.Ensemble = &cluster.Ensemble{Servers: servers}
		clustertest.WantText(t, describeProblems(new(Tracker), s), want)
	}
}

func TestShutdownIsNoFailedDisk(t *testing.T) {
	var tracker Tracker
	describeProblems(&tracker, clustertest.InRacks("--", clustertest.OnBrokers("t", 1, 2, 1), clustertest.OnBrokers("u", 1, 1, 2)))
	stopped := clustertest.OnBrokers("t", 1, 2, 1)
	stopped.Partitions[0].ISR = []int32{2}
	stopped.Partitions[0].Offline = []int32{1}
	s := clustertest.InRacks("--", stopped, clustertest.OnBrokers("u", 1, 1, 2))
	clustertest.WantText(t, describeProblems(&tracker, s), "^info", "!failed|eplace")
	s.Finished = s.Finished.Add(59 * time.Second)
	clustertest.WantText(t, describeProblems(&tracker, s), "^info", "!failed|eplace")
	s.Finished = s.Finished.Add(time.Second)
	clustertest.WantText(t, describeProblems(&tracker, s), "^warning.*failed log directory")
}

func TestAdviceOnRetention(t *testing.T) {
	checkVariants(t, func() *cluster.Snapshot {
		topic := clustertest.OnBrokers("t", 1, 1)
		topic.Settings = cluster.TopicSettings{CleanupPolicy: "delete", RetentionTime: time.Hour, RetentionBytes: 1e6}
		g := clustertest.LateGroup("billing")
		g.LostAt = clustertest.T0
		g.Lost = map[string]int{"t": 5, "u": 0}
		s := clustertest.InRacks("-", topic, clustertest.OnBrokers("u", 1, 1))
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
		return s
	}, []variant{
		{"both limits", nil, []string{"retention.bytes .* and retention.ms for topic t", "auto.offset.reset"}},
		{"the size", func(s *cluster.Snapshot, _ *cluster.Partition) {
			clustertest.TopicOf(s, "t").Settings.RetentionTime = -1
		}, []string{"retention.bytes", "!retention.ms"}},
		{"the time", func(s *cluster.Snapshot, _ *cluster.Partition) {
			clustertest.TopicOf(s, "t").Settings.RetentionBytes = -1
		}, []string{"retention.ms", "!retention.bytes"}},
		{"unknown space", nil, []string{"If there is enough"}},
		{"enough space", func(s *cluster.Snapshot, _ *cluster.Partition) { clustertest.WithDisks(s, 900) }, []string{"If there is enough", "!First add disk space"}},
		{"a full disk", func(s *cluster.Snapshot, _ *cluster.Partition) { clustertest.WithDisks(s, 10) }, []string{"First add disk space to broker 1"}},
	})
}

func TestControllerWithNewDisk(t *testing.T) {
	for _, c := range []struct {
		voterDirectory string
		observerBehind time.Duration
		want           string
	}{
		{"-old", 0, "remove-controller --controller-id 103 --controller-directory-id=-old\n.*add-controller"},
		{"-old", time.Minute, "Check that controller 103"},
		{"", 0, "Check that controller 103"},
	} {
		s := clustertest.WithVoters(clustertest.InRacks("-"), 101, 102, 103)
		q, _ := s.Quorum.Get()
		q.Voters[2].Behind = cluster.AgeOf(time.Hour)
		q.Voters[2].Directory = c.voterDirectory
		q.Observers = []cluster.QuorumReplica{{ID: 103, Behind: cluster.AgeOf(c.observerBehind)}}
		q.Observers[0].Directory = "new"
		clustertest.WantText(t, allAdvice(s), c.want)
	}
}

func TestRemovedVoterIsStillMissing(t *testing.T) {
	s := clustertest.WithVoters(clustertest.InRacks("-"), 101, 102, 103)
	q, _ := s.Quorum.Get()
	q.Voters[0].Directory = "a"
	q.Voters[2].Behind = cluster.AgeOf(time.Hour)
	var tracker Tracker
	tracker.Update(s)
	q.Voters = q.Voters[:2]
	clustertest.WantText(t, describeProblems(&tracker, s), "^warning.*add-controller")
	clustertest.WantText(t, describeProblems(&tracker, clustertest.WithVoters(s, 101, 102, 103)), "^$")
}

func TestLostRack(t *testing.T) {
	for racks, want := range map[string]string{
		"aabbcc":                   `^Rack a is down \(brokers 1, 2\)`,
		"aabbccddeeffgghhiijjkkll": `^Rack a is down`,
		"aaabbb":                   "!(?i)rack",
		"abbccc":                   "^2 of 6 brokers are down.*down in rack a",
	} {
		var all []int32
		for id := range racks {
			all = append(all, int32(id+1))
		}
		problems, _, _ := new(Tracker).Update(clustertest.WithDown(clustertest.WithDown(clustertest.InRacks(racks, clustertest.OnBrokers("t", 1, append(all[2:], 1, 2)...)), 1), 2))
		clustertest.WantText(t, problems[0].Text+problems[0].Reason, want)
	}
}

func TestAcceptedOfflinePartitions(t *testing.T) {
	for name, c := range map[string]struct {
		accepted     string
		downFor      time.Duration
		isSinglePoll bool
		want         *alert.Alert
	}{
		"restart":               {".", 9 * time.Minute, false, alert.BrokerDown},
		"outage":                {".", 10 * time.Minute, false, alert.Offline},
		"partly accepted":       {"a", time.Minute, false, alert.Offline},
		"command with state":    {".", time.Minute, true, alert.BrokerDown},
		"command without state": {".", 0, true, alert.Offline},
	} {
		s := clustertest.WithDown(clustertest.InRacks("--", clustertest.OnBrokers("a", 1, 1), clustertest.OnBrokers("b", 1, 1)), 1)
		s.Broker(1).DownSince = s.Finished.Add(-c.downFor)
		s.IsSinglePoll = c.isSinglePoll
		tracker := Tracker{Accepted: config.Risks{Accept: []config.AcceptedRisk{{Kind: "broker_loss", Topics: regexp.MustCompile(c.accepted)}}}}
		if current, _, _ := tracker.Update(s); current[0].Alert != c.want.Name || len(current[0].Effects[0].Names) != 2 {
			t.Errorf("%s: got %s, %v", name, current[0].Alert, current)
		}
	}
}

func TestBrokerThatFollowsQuorum(t *testing.T) {
	const fenced = "is running, but is fenced"
	// Before Kafka 3.3, the leader reports no times, and the log does not grow while the cluster is idle.
	withoutTimes := func(s *cluster.Snapshot) {
		quorum, _ := s.Quorum.Get()
		for i, voter := range quorum.Voters {
			quorum.Voters[i] = cluster.QuorumReplica{ID: voter.ID, LogEnd: cluster.OffsetAt(100)}
		}
	}
	checkVariants(t, func() *cluster.Snapshot {
		s := clustertest.WithDown(clustertest.InRacks("---", clustertest.OnBrokers("t", 1, 1, 2, 3)), 3)
		s.Mode = cluster.ModeKRaft
		return clustertest.WithVoters(s, 1, 2, 3)
	}, []variant{
		{"it responds", nil, []string{fenced}},
		{"it is starting", func(s *cluster.Snapshot, _ *cluster.Partition) { *s.Broker(3) = clustertest.Fenced(3) }, []string{"is starting or shutting down"}},
		{"it responds, without times", func(s *cluster.Snapshot, _ *cluster.Partition) { withoutTimes(s) }, []string{fenced}},
		{"it has stopped, without times", func(s *cluster.Snapshot, _ *cluster.Partition) {
			withoutTimes(s)
			*s.Broker(3) = clustertest.Fenced(3)
		}, []string{"is down.*Start broker 3", "!" + fenced}},
		{"it has not migrated", func(s *cluster.Snapshot, _ *cluster.Partition) {
			s.Broker(3).Mode = cluster.ModeMigration
		}, []string{"lost contact with ZooKeeper", "!" + fenced}},
	})
}

func TestCombinedNodesDownTogether(t *testing.T) {
	s := clustertest.InRacks("-----", clustertest.OnBrokers("t", 1, 1, 2, 3, 4, 5))
	s = clustertest.WithVoters(clustertest.WithDown(clustertest.WithDown(s, 4), 5), 1, 2, 3, 4, 5)
	quorum, _ := s.Quorum.Get()
	quorum.Voter(4).Behind = cluster.AgeOf(time.Hour)
	quorum.Voter(5).Behind = cluster.AgeOf(time.Hour)
	current, _, _ := new(Tracker).Update(s)
	clustertest.WantText(t, clustertest.Describe(Fold(current)),
		"2 of 5 brokers are down.*if another controller fails.*before you format.*Do not restart any other controller")
}
