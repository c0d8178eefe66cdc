package problems

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// allAdvice returns all that problems and risks say about a snapshot, which the test may have changed.
func allAdvice(s *cluster.Snapshot) string {
	metadata, _ := s.Metadata.Get()
	s.Summary = cluster.Summarize(metadata, s.Brokers)
	return describeProblems(new(Tracker), s) + describeRisks(newRisks(), s)
}

func describeProblems(tracker *Tracker, s *cluster.Snapshot) (text string) {
	current, _, _ := tracker.Update(s)
	for _, p := range current {
		text += fmt.Sprintf("%s: %s | %s | %v | %s\n", p.Severity, p.Text, p.Reason, p.Effects, paragraph(p.Action))
	}
	return text
}

// paragraph keeps only the line breaks after commands, so that a pattern can span steps and warnings.
func paragraph(action string) (text string) {
	for line := range strings.Lines(action) {
		if !strings.HasPrefix(line, "Run: ") {
			line = strings.Replace(line, "\n", " ", 1)
		}
		text += line
	}
	return text
}

func topicOf(s *cluster.Snapshot, name string) *cluster.Topic {
	metadata, _ := s.Metadata.Get()
	return metadata.Topic(name)
}

// withPartitions repeats the only partition of a topic.
func withPartitions(n int, t cluster.Topic) cluster.Topic {
	t.Partitions = slices.Repeat(t.Partitions, n)
	for i := range t.Partitions {
		t.Partitions[i].ID = int32(i)
	}
	return t
}

// withDisks gives each broker a disk of 1,000 MB with some MB of free space. Each replica has 40 MB.
func withDisks(s *cluster.Snapshot, free ...int64) *cluster.Snapshot {
	metadata, _ := s.Metadata.Get()
	for i, mb := range free {
		dir := cluster.LogDir{Path: "/data", Total: 1000e6, Usable: mb * 1e6, LeastUsable: mb * 1e6, Logs: map[string]cluster.TopicLogs{}}
		for t, p := range metadata.Partitions() {
			if slices.Contains(p.Replicas, s.Brokers[i].ID) {
				dir.Replicas = append(dir.Replicas, cluster.ReplicaSize{PartitionName: partitionName(t, p), Bytes: 40e6})
				dir.Logs[t.Name] = cluster.TopicLogs{Replicas: dir.Logs[t.Name].Replicas + 1}
			}
		}
		s.Brokers[i].LogDirs = []cluster.LogDir{dir}
	}
	return s
}

// variant changes a snapshot and the first partition of its topic t.
type variant struct {
	name   string
	change func(s *cluster.Snapshot, p *cluster.Partition)
	want   []string
}

func checkVariants(t *testing.T, base func() *cluster.Snapshot, variants []variant) {
	for _, v := range variants {
		t.Run(v.name, func(t *testing.T) {
			s := base()
			if v.change != nil {
				v.change(s, topicOf(s, "t").Partition(0))
			}
			wantText(t, allAdvice(s), v.want...)
		})
	}
}

func TestAdviceOnFailedDisk(t *testing.T) {
	const (
		keep    = "Do NOT start (the|a) broker with an empty disk"
		replace = "[Rr]eplace the disk"
	)
	checkVariants(t, func() *cluster.Snapshot {
		topic := onBrokers("t", 1, 1, 2, 3)
		topic.Partitions[0] = clustertest.Part(0, []int32{1, 2, 3}, cluster.NoLeader, []int32{1})
		topic.Partitions[0].Offline = []int32{1}
		s := inRacks("---", topic, onBrokers("u", 1, 1, 2, 3))
		s.Broker(1).LogDirs = []cluster.LogDir{{Path: "/a", Failed: true}}
		return s
	}, []variant{
		{"two candidates", nil, []string{"(?s)" + keep + ".*To preserve the data.*kafka-dump-log.*stop any brokers.*block writes.*LOSE", "!UNCLEAN"}},
		{"one of two candidates is down", func(s *cluster.Snapshot, _ *cluster.Partition) { withDown(s, 3) }, []string{"kafka-dump-log", "!UNCLEAN"}},
		{"one candidate", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.Replicas = []int32{1, 2}
		}, []string{"(?s)" + keep + ".*To preserve the data.*LOSE.*UNCLEAN", "!" + replace, "!stopped now"}},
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
		{"the restart stops writes", func(s *cluster.Snapshot, _ *cluster.Partition) { topicOf(s, "u").MinISR = 3 }, []string{"If broker 1 stopped now"}},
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
		s := withDown(withDown(inRacks("---", onBrokers("t", 1, 1, 2), onBrokers("u", 1, 3, 2, 1)), 1), 2)
		topicOf(s, "t").Partitions[0] = clustertest.Part(0, []int32{1, 2}, cluster.NoLeader, []int32{1})
		topicOf(s, "t").UncleanElection = new(true)
		return s
	}, []variant{
		{"enabled", nil, []string{"!" + first + ".*LOSE", second + order, both + order, "!first.*first"}},
		{"unknown config", func(s *cluster.Snapshot, _ *cluster.Partition) { topicOf(s, "t").UncleanElection = nil }, []string{second + order}},
		{"disabled", func(s *cluster.Snapshot, _ *cluster.Partition) { topicOf(s, "t").UncleanElection = new(false) }, []string{"!LOSE"}},
		{"both are complete", func(_ *cluster.Snapshot, p *cluster.Partition) { p.ELR = []int32{2} }, []string{"!LOSE"}},
		{"none is known to be complete", func(_ *cluster.Snapshot, p *cluster.Partition) { p.ISR = nil }, []string{first + unknown, second + unknown}},
		{"hidden topics", func(s *cluster.Snapshot, _ *cluster.Partition) { s.HiddenTopics = true }, []string{first + unknown, second + disable}},
		{"each waits for the other", func(s *cluster.Snapshot, _ *cluster.Partition) {
			topicOf(s, "u").Partitions[0] = clustertest.Part(0, []int32{1, 2}, cluster.NoLeader, []int32{2})
			topicOf(s, "u").UncleanElection = new(true)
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
		"2 leaders.*Back up the data":      {leader, {Name: "z2", Address: "z2", Mode: cluster.ModeLeader, Status: cluster.ServerOK}},
	} {
		s := inRacks("-")
		s.Registrations = new(cluster.Snapshot).Registrations
		s.Ensemble = &cluster.Ensemble{Servers: servers}
		wantText(t, describeProblems(new(Tracker), s), want)
	}
}

func TestAdviceAfterDataLoss(t *testing.T) {
	s := withDown(inRacks("--", onBrokers("t", 1, 1, 2)), 2)
	wantText(t, allAdvice(s), "!back up the broker")
	s.History.DataLoss.At = s.Finished
	wantText(t, allAdvice(s), "is down.*back up the broker's data")
}

func TestShutdownIsNoFailedDisk(t *testing.T) {
	var tracker Tracker
	describeProblems(&tracker, inRacks("--", onBrokers("t", 1, 2, 1), onBrokers("u", 1, 1, 2)))
	stopped := onBrokers("t", 1, 2, 1)
	stopped.Partitions[0].ISR = []int32{2}
	stopped.Partitions[0].Offline = []int32{1}
	s := inRacks("--", stopped, onBrokers("u", 1, 1, 2))
	wantText(t, describeProblems(&tracker, s), "^info", "!failed|eplace")
	s.Finished = s.Finished.Add(59 * time.Second)
	wantText(t, describeProblems(&tracker, s), "^info", "!failed|eplace")
	s.Finished = s.Finished.Add(time.Second)
	wantText(t, describeProblems(&tracker, s), "^warning.*failed log directory")
}

func TestPlanFitsOnDisks(t *testing.T) {
	checkVariants(t, func() *cluster.Snapshot {
		return withDisks(inRacks("---", withPartitions(3, onBrokers("t", 1, 1))), 500, 180, 180)
	}, []variant{
		{"copies add up", nil, []string{"copies 160 MB", `"partition":1`, `!"partition":2`, "Broker 2 would have a disk", "!unknown"}},
		{"nothing fits", func(s *cluster.Snapshot, _ *cluster.Partition) { withDisks(s, 500, 139, 139) }, []string{"free disk space", "!kafka-"}},
		{"sizes from before the last plan", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.Replicas = []int32{1, 2, 3}
			p.ISR = p.Replicas
		}, []string{"copies 80 MB", `!"partition":2`}},
		{"a second disk is empty", func(s *cluster.Snapshot, _ *cluster.Partition) {
			s.Broker(2).LogDirs = append(s.Broker(2).LogDirs, cluster.LogDir{Total: 1e9, Usable: 1e9})
		}, []string{`!"partition":2`}},
		{"a disk is filling", func(s *cluster.Snapshot, _ *cluster.Partition) {
			s.Broker(2).LogDirs[0].Full = s.Finished.Add(time.Hour)
		}, []string{`\[1,3\]`, `!\[1,2`}},
		{"unknown sizes", func(s *cluster.Snapshot, _ *cluster.Partition) { s.Broker(1).LogDirs = nil }, []string{"does not know the partition sizes", "!0 bytes"}},
		{"unknown space", func(s *cluster.Snapshot, _ *cluster.Partition) {
			s.Broker(2).LogDirs[0].Total = 0
		}, []string{"room for 120 MB on broker 2, because evenkeel does not know"}},
		{"a cordoned broker", func(s *cluster.Snapshot, _ *cluster.Partition) {
			s.Broker(2).LogDirs[0].IsCordoned = true
		}, []string{"Broker 2 is cordoned", `\[1,3\]`, `!\[1,2`}},
		{"another reassignment", func(_ *cluster.Snapshot, p *cluster.Partition) { p.Reassigning = true }, []string{"current reassignment", "!kafka-"}},
		{"a minimum of 3", func(s *cluster.Snapshot, _ *cluster.Partition) { topicOf(s, "t").MinISR = 3 }, []string{"--execute.*replicas=2\n"}},
	})
}

func TestPlanForLeftovers(t *testing.T) {
	checkVariants(t, func() *cluster.Snapshot {
		s := inRacks("----", withPartitions(20, onBrokers("busy", 1, 1, 2, 3)), withPartitions(2, onBrokers("t", 1, 1, 2, 4)))
		return withDisks(withDown(s, 4), 500, 500, 150)
	}, []variant{
		{"copies add up", nil, []string{"copies 40 MB", `!"partition":1`, "free space for partition t-1"}},
		{"the target is restarting", func(s *cluster.Snapshot, _ *cluster.Partition) { withDown(s, 3) }, []string{"!kafka-"}},
		{"a replica lags", func(_ *cluster.Snapshot, p *cluster.Partition) { p.ISR = []int32{1} }, []string{"cannot suggest a command for partition t-0", `!"partition":0`}},
		{"no other broker", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.Replicas = []int32{1, 2, 3, 4}
			p.ISR = p.Replicas[:3]
		}, []string{"fewer replicas for partition t-0"}},
		{"the target lags", func(s *cluster.Snapshot, _ *cluster.Partition) { topicOf(s, "busy").Partitions[0].ISR = []int32{1, 2} }, []string{"!kafka-"}},
		{"another reassignment", func(_ *cluster.Snapshot, p *cluster.Partition) { p.Reassigning = true }, []string{"current reassignment", "!kafka-"}},
	})
}

func TestSecondReplicaStopsNoClient(t *testing.T) {
	const withoutOutage = "replicas=1 && echo .* --execute && until .* && .*replicas=2\n"
	checkVariants(t, func() *cluster.Snapshot { return inRacks("---", onBrokers("t", 2, 1)) }, []variant{
		{"from 3.7 on", nil, []string{withoutOutage}},
		{"during the upgrade to 3.7", func(s *cluster.Snapshot, _ *cluster.Partition) {
			topicOf(s, "t").StrictMinISR = true
			s.Broker(1).Release = "3.7"
		}, []string{withoutOutage}},
		{"before", func(s *cluster.Snapshot, _ *cluster.Partition) { topicOf(s, "t").StrictMinISR = true }, []string{`\| echo .*--execute\n`}},
		{"an unknown minimum", func(s *cluster.Snapshot, _ *cluster.Partition) { topicOf(s, "t").MinISR = 0 }, []string{"will be blocked", "!add-config"}},
		{"an outdated minimum", func(s *cluster.Snapshot, _ *cluster.Partition) {
			s.Outcomes[cluster.SourceConfigs] = cluster.Outcome{Faults: []cluster.Fault{{Reason: string(cluster.BrokerTimeout), Err: os.ErrDeadlineExceeded}}}
		}, []string{"broker_loss", "!kafka-"}},
		{"somebody has started the copy", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.Replicas = []int32{1, 2, 3}
			p.Adding = []int32{2, 3}
			p.Reassigning = true
		}, []string{"critical: A reassignment.*consumers.*replicas=1\n", "!network"}},
	})
}

func TestAdviceOnRetention(t *testing.T) {
	checkVariants(t, func() *cluster.Snapshot {
		topic := onBrokers("t", 1, 1)
		topic.Settings = cluster.TopicSettings{CleanupPolicy: "delete", RetentionTime: time.Hour, RetentionBytes: 1e6}
		g := lateGroup("billing")
		g.LostAt = clustertest.T0
		g.Lost = map[string]int{"t": 5, "u": 0}
		s := inRacks("-", topic, onBrokers("u", 1, 1))
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
		return s
	}, []variant{
		{"both limits", nil, []string{"retention.bytes .* and retention.ms for topic t", "auto.offset.reset"}},
		{"the size", func(s *cluster.Snapshot, _ *cluster.Partition) { topicOf(s, "t").Settings.RetentionTime = -1 }, []string{"retention.bytes", "!retention.ms"}},
		{"the time", func(s *cluster.Snapshot, _ *cluster.Partition) { topicOf(s, "t").Settings.RetentionBytes = -1 }, []string{"retention.ms", "!retention.bytes"}},
		{"a full disk", func(s *cluster.Snapshot, _ *cluster.Partition) { withDisks(s, 10) }, []string{"First add disk space to broker 1"}},
	})
}

func TestControllerWithNewDisk(t *testing.T) {
	for _, c := range []struct {
		voterDirectory string
		observerBehind time.Duration
		want           string
	}{
		{"-old", 0, "remove-controller --controller-id 103 --controller-directory-id=-old\n.*add-controller"},
		{"-old", time.Minute, "Check that the controller"},
		{"", 0, "Check that the controller"},
	} {
		s := withVoters(inRacks("-"), 101, 102, 103)
		q, _ := s.Quorum.Get()
		q.Voters[2].Behind = cluster.AgeOf(time.Hour)
		q.Voters[2].Directory = c.voterDirectory
		q.Observers = []cluster.QuorumReplica{{ID: 103, Behind: cluster.AgeOf(c.observerBehind)}}
		q.Observers[0].Directory = "new"
		wantText(t, allAdvice(s), c.want)
	}
}

func TestRemovedVoterIsStillMissing(t *testing.T) {
	s := withVoters(inRacks("-"), 101, 102, 103)
	q, _ := s.Quorum.Get()
	q.Voters[0].Directory = "a"
	q.Voters[2].Behind = cluster.AgeOf(time.Hour)
	var tracker Tracker
	tracker.Update(s)
	q.Voters = q.Voters[:2]
	wantText(t, describeProblems(&tracker, s), "^warning.*add-controller")
	wantText(t, describeProblems(&tracker, withVoters(s, 101, 102, 103)), "^$")
}

func TestMoveWaitsForReplicaThatStays(t *testing.T) {
	topic := onBrokers("t", 1, 1, 2, 4, 3)
	p := &topic.Partitions[0]
	p.Reassigning = true
	p.Adding = []int32{4}
	s := withDown(inRacks("----", topic), 2)
	s.Reassignments = []cluster.Reassignment{{PartitionName: partitionName(&topic, p), IsStalled: true}}
	wantText(t, allAdvice(s), "stalled_reassignment.*Start broker 2", "!catch(ing)? up")
}

func TestThrottleInUse(t *testing.T) {
	checkVariants(t, func() *cluster.Snapshot {
		topic := onBrokers("t", 1, 1, 2)
		topic.ThrottleLists = map[cluster.ThrottleSide]*cluster.ThrottleList{cluster.LeaderSide: cluster.ParseThrottleList("*")}
		s := inRacks("--", topic)
		s.ThrottleRates = map[int32]cluster.ThrottleRates{1: {cluster.LeaderSide: 1000}, 2: {}}
		return s
	}, []variant{
		{"unused", nil, []string{"was left.*--delete-config leader.replication.throttled.replicas\n"}},
		{"a broker catches up", func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.ISR = []int32{1}
		}, []string{"--entity-name 1 --add-config leader.replication.throttled.rate=", "!was left|--delete-config"}},
		{"a broker is being rebuilt", func(s *cluster.Snapshot, _ *cluster.Partition) { withDown(s, 2) }, []string{"Wait until broker 2", "!--delete-config"}},
	})
}

func TestAbortOffset(t *testing.T) {
	for start, want := range map[int64]string{9: "10", 10: "START_OFFSET", 11: "START_OFFSET", -1: "START_OFFSET"} {
		topic := onBrokers("t", 1, 1)
		topic.Partitions[0].Start = cluster.OffsetAt(start)
		s := inRacks("-", topic)
		s.Transactions.Lasting = []cluster.OpenTransaction{{
			PartitionName: cluster.PartitionName{Topic: "t"}, TopicID: topic.Identity(), Offset: 10, Since: s.Finished.Add(-time.Hour), Seen: s.Finished,
		}}
		wantText(t, allAdvice(s), "find-hanging.* abort .*--start-offset "+want+"\n")
		topic.Partitions[0].Leader = cluster.NoLeader
		wantText(t, allAdvice(s), "hanging_transaction", "!kafka-")
	}
}

func TestCommandsWithLogin(t *testing.T) {
	s := inRacks("---", onBrokers("t", 2, 1))
	wantText(t, allAdvice(s), "!admin.properties")
	s.IsSecured = true
	wantText(t, allAdvice(s), "admin user in admin.properties", "!admin user in admin.*admin user in admin", "h:9092 --command-config admin.properties", "!h:9092 --[^c]")
}

func TestNoCommandForIllegalName(t *testing.T) {
	const name = "x';echo hello;'"
	unclean := onBrokers(name, 3, 1, 2)
	unclean.UncleanElection = new(true)
	unclean.StrictMinISR = true
	wantText(t, allAdvice(inRacks("---", unclean)), "name is not valid", "!kafka-|json")
	wantText(t, allAdvice(inRacks("---", onBrokers(name, 1, 1), onBrokers("t", 1, 1))), `"topic":"t"`, `!"topic":"x`)
}

func TestPlansShareSpace(t *testing.T) {
	for free, want := range map[int64]string{180: `rack_loss.*\[1,4,3\]`, 179: "!rack_loss.*kafka-"} {
		s := withDisks(inRacks("aabc", onBrokers("t", 2, 1, 3), onBrokers("u", 2, 1, 2, 3)), 500, 500, 500, free)
		wantText(t, allAdvice(s), `broker_loss.*\[1,3,4\]`, want)
	}
}

func TestLongPlanIsCut(t *testing.T) {
	wantText(t, allAdvice(inRacks("---", withPartitions(51, onBrokers("t", 1, 1)))), "Reassign 50 partitions.*the next batch")
}

func BenchmarkPlan(b *testing.B) {
	for name, replicas := range map[string][]int32{"no risk": {1, 2, 3}, "risk": {1}} {
		topics := []cluster.Topic{onBrokers("t", 1, replicas...)}
		for i := range int32(20_000) {
			topics = append(topics, withPartitions(10, onBrokers(fmt.Sprint("topic-", i), 2, 1+i%10, 2+i%10, 3+i%10)))
		}
		s := withDisks(inRacks("------------", topics...), slices.Repeat([]int64{500}, 12)...)
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				newRisks().Update(s)
			}
		})
	}
}
