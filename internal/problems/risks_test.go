package problems

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/config"
)

// inRacks returns a cluster whose brokers, from 1 on, are in the racks that the letters name. A dash is no rack.
func inRacks(racks string, topics ...cluster.Topic) *cluster.Snapshot {
	var brokers []cluster.Broker
	for i, rack := range racks {
		b := clustertest.Alive(int32(i + 1))
		b.Rack = strings.Trim(string(rack), "-")
		brokers = append(brokers, b)
	}
	slices.SortFunc(topics, func(a, b cluster.Topic) int { return strings.Compare(a.Name, b.Name) })
	return clustertest.NewSnapshot(0, clustertest.Metadata(topics...), brokers...)
}

// onBrokers returns a topic with one partition whose replicas are in sync.
func onBrokers(name string, minISR int, replicas ...int32) cluster.Topic {
	t := clustertest.WithMinISR(clustertest.Topic(name, clustertest.Part(0, replicas, replicas[0], replicas)), minISR)
	t.HasSettings = true
	t.UncleanElection = new(false)
	return t
}

func newRisks(accepted ...config.AcceptedRisk) *RiskTracker {
	return NewRiskTracker(DefaultAlerts(), config.Risks{Accept: accepted}, Saved{}, clustertest.T0)
}

// describeRisks updates the risks of a snapshot, and returns all that they say.
func describeRisks(tracker *RiskTracker, s *cluster.Snapshot) string {
	s.Risks, _, _ = tracker.Update(s)
	survival := Survive(s)
	text := survival.String() + "\n"
	if survival.Broker != nil && survival.Broker.IsTemporary {
		text += "temporary\n"
	}
	for _, r := range s.Risks {
		if r.Unknown != "" {
			text += fmt.Sprintf("%s unknown: %s\n", r.Kind, r.Unknown)
		}
		if p := r.Finding; p != nil {
			text += fmt.Sprintf("%s %v seen=%v: %s | %s | %v | %s | %s\n", r.Kind, r.Topics, p.Observed, p.Text, p.Reason, p.Effects, paragraph(p.Action), p.Command)
		}
	}
	return text
}

// wantText checks that a text matches patterns. Those that start with ! must not match.
func wantText(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		expr, isForbidden := strings.CutPrefix(pattern, "!")
		if regexp.MustCompile(expr).MatchString(text) == isForbidden {
			t.Errorf("want %s in\n%s", pattern, text)
		}
	}
}

func withVoters(s *cluster.Snapshot, ids ...int32) *cluster.Snapshot {
	q := &cluster.Quorum{Leader: ids[0]}
	for _, id := range ids {
		q.Voters = append(q.Voters, cluster.QuorumReplica{ID: id, Behind: cluster.AgeOf(0)})
	}
	s.Quorum = cluster.NewResult(q)
	return s
}

func withDown(s *cluster.Snapshot, id int32) *cluster.Snapshot {
	metadata, _ := s.Metadata.Get()
	for _, p := range metadata.Partitions() {
		p.ISR = slices.DeleteFunc(slices.Clone(p.ISR), func(r int32) bool { return r == id })
	}
	s.Broker(id).Registration = nil
	return clustertest.NewSnapshot(0, metadata, s.Brokers...)
}

func TestLosses(t *testing.T) {
	moving := onBrokers("moving", 2, 1, 2)
	moving.Partitions[0].Reassigning = true
	strict := onBrokers("t", 3, 1, 2)
	strict.StrictMinISR = true
	damaged := onBrokers("damaged", 0, 1, 2, 3)
	damaged.SettingsUnreadable = true
	hidden := inRacks("abc", onBrokers("t", 2, 1, 2, 3))
	hidden.HiddenTopics = true
	full := inRacks("aabc", onBrokers("t", 2, 1, 2, 3))
	full.Broker(4).LogDirs = []cluster.LogDir{{Total: 100, Usable: 5}}
	busy := onBrokers("busy", 1, 1, 2, 3)
	busy.Partitions = slices.Repeat(busy.Partitions, 9)
	for name, c := range map[string]struct {
		s    *cluster.Snapshot
		want []string
	}{
		"too few replicas":        {inRacks("---", strict), []string{"1 topic may reject", "replicas=2 && "}},
		"damaged settings":        {inRacks("---", damaged, onBrokers("t", 2, 1, 2, 3)), []string{"broker fails now, the effect is unknown"}},
		"hidden topics":           {hidden, []string{"or a rack fails now, .*unknown.*hidden", "broker_loss unknown"}},
		"a full disk":             {full, []string{"rack_loss", "!kafka-"}},
		"a target without a rack": {inRacks("aab-", onBrokers("t", 2, 1, 2, 3)), []string{"loss of rack a", "!kafka-"}},
		"on a removed broker":     {withDown(inRacks("----", busy, onBrokers("old", 1, 4)), 4), []string{"broker_loss", "!kafka-"}},
		"well laid out":           {inRacks("aabc", onBrokers("t", 2, 1, 3, 4)), []string{"^If a broker or a rack fails now, all topics keep working.\n$"}},
		"one broker":              {inRacks("a", onBrokers("t", 1, 1)), []string{"^\n$"}},
		"no racks":                {inRacks("---", onBrokers("t", 2, 1, 2, 3)), []string{"broker fails now, all topics keep working.\n$"}},
		"one rack":                {inRacks("aaa", onBrokers("t", 2, 1, 2, 3)), []string{"broker fails now, all topics keep working.\n$"}},
		"being moved":             {inRacks("aabc", moving), []string{"temporary", "!_loss"}},
		"internal first": {
			inRacks("---", onBrokers("_schemas", 1, 1), onBrokers("Audit", 1, 1), onBrokers("__consumer_offsets", 3, 1, 2, 3), onBrokers("b", 2, 1, 2)),
			[]string{`\[__consumer_offsets _schemas Audit b\]`, "unable to commit", "first few topics", `!"topic":"b"`},
		},
		"each kind of layout": {
			inRacks("aabc", onBrokers("orders", 2, 1, 2, 3), onBrokers("audit", 1, 4), onBrokers("ledger", 3, 1, 3, 4)),
			[]string{
				"broker or a rack fails now, 2 topics",
				`broker_loss \[audit ledger\].*ledger --add-config min.insync.replicas=2 && .*"audit","partition":0,"replicas":\[4,2,3\]`,
				`rack_loss \[orders\].*loss of rack a.*"replicas":\[1,4,3\]`,
			},
		},
		"too few brokers":     {inRacks("--", onBrokers("t", 2, 1), onBrokers("u", 2, 1, 2)), []string{"until more brokers", "!kafka-"}},
		"more than the racks": {inRacks("aabc", onBrokers("t", 3, 1, 2, 3, 4)), []string{"rack_loss.*min.insync.replicas=2", "!reassign"}},
		"two racks": {
			inRacks("aabb", onBrokers("t", 2, 1, 2, 3), onBrokers("u", 2, 1, 3, 4)),
			[]string{"rack fails now, 1 topic", "only two racks", "!kafka-"},
		},
		"two racks are enough": {inRacks("aabb", onBrokers("t", 2, 1, 2, 3, 4)), []string{"rack fails now, all topics keep working.\n$"}},
		"two racks, one used":  {inRacks("aabb", onBrokers("t", 1, 1, 2)), []string{`"replicas":\[1,3\]`, "!third rack"}},
		"a rack is unknown":    {inRacks("ab-", onBrokers("t", 2, 1, 2, 3)), []string{"rack fails now, the effect is unknown", "rack_loss unknown", "!two racks"}},
		"a broker is down":     {withDown(inRacks("abc", onBrokers("t", 2, 1, 2, 3)), 3), []string{"another broker or a rack fails now, 1 topic", "temporary", "!_loss"}},
		"no plan in an outage": {withDown(inRacks("abc", onBrokers("t", 2, 1, 2, 3), onBrokers("u", 1, 1)), 3), []string{"broker_loss", "!kafka-"}},
		"one controller":       {withVoters(inRacks("abc", onBrokers("t", 2, 1, 2, 3)), 2), []string{"broker or a rack fails now, the contr", "loss of broker 2", "!rack_loss"}},
		"two voters in a rack": {withVoters(inRacks("aabc", onBrokers("t", 2, 1, 3, 4)), 1, 2, 3), []string{"broker fails now, all topics", "rack_loss.*rack a"}},
	} {
		t.Run(name, func(t *testing.T) { wantText(t, describeRisks(newRisks(), c.s), c.want...) })
	}
}

func TestAcceptedRisks(t *testing.T) {
	s := inRacks("aabc", onBrokers("scratch-1", 1, 1), onBrokers("scratch-2", 1, 1, 2))
	scratch := config.AcceptedRisk{Kind: "broker_loss", Topics: regexp.MustCompile("^scratch")}
	wantText(t, describeRisks(newRisks(scratch), s), "broker fails now, all .* except for 1", "rack fails now, 1 topic", "!broker_loss", `rack_loss \[scratch-2\]`)
	wantText(t, describeRisks(newRisks(scratch, config.AcceptedRisk{Kind: "rack_loss"}), s), "rack fails now, all .* except for 2", "!_loss")
	for _, check := range riskChecks {
		text := fmt.Sprintf("clusters: [{name: a, kafka: {brokers: k:1}, risks: {accept: [{kind: %s}]}}]", check.kind)
		if _, err := config.Parse("evenkeel.yml", []byte(text)); err != nil {
			t.Error(err)
		}
	}
}

// What cannot be read keeps a finding, unless it concerns another topic.
func TestUnknownKeepsRisks(t *testing.T) {
	unread := func(name string) cluster.Topic {
		topic := onBrokers(name, 0, 1, 2, 3)
		topic.HasSettings = false
		return topic
	}
	tracker := newRisks()
	wantText(t, describeRisks(tracker, inRacks("---", onBrokers("ledger", 3, 1, 2, 3))), "broker_loss .* seen=true")
	wantText(t, describeRisks(tracker, clustertest.Unreadable(0, errors.New("timeout"))), "broker_loss .* seen=false", "!kafka-")
	wantText(t, describeRisks(tracker, inRacks("---", unread("ledger"))), "broker_loss .* seen=false", "broker fails now, the effect is unknown")
	wantText(t, describeRisks(tracker, inRacks("---", onBrokers("ledger", 2, 1, 2, 3), unread("secret"))), "broker_loss unknown", "!seen")
}

func TestLossesWithUnknownReassignments(t *testing.T) {
	unknown := func(s *cluster.Snapshot) *cluster.Snapshot {
		s.Summary.ReassignmentsKnown = false
		return s
	}
	for _, c := range []struct {
		kind  string
		racks string
		topic cluster.Topic
	}{
		{"broker_loss", "---", onBrokers("t", 2, 1, 2)},
		{"rack_loss", "aabc", onBrokers("t", 2, 1, 2, 3)},
		{"rack_loss", "aabb", onBrokers("t", 2, 1, 2, 3)},
	} {
		tracker := newRisks()
		wantText(t, describeRisks(tracker, unknown(inRacks(c.racks, c.topic))), c.kind+" unknown", "!seen", "!temporary")
		wantText(t, describeRisks(tracker, inRacks(c.racks, c.topic)), c.kind+" .* seen=true")
		wantText(t, describeRisks(tracker, unknown(inRacks(c.racks, c.topic))), c.kind+" .* seen=false")
		// This layout has no risk, whether it is being moved or not.
		wantText(t, describeRisks(tracker, unknown(inRacks("abc", onBrokers("t", 2, 1, 2, 3)))), "!_loss")
	}
	wantText(t, describeRisks(newRisks(), unknown(inRacks("---", onBrokers("t", 1, 1)))), "broker_loss .* seen=true")
}

// The rack of a broker is unknown if the broker was already down when evenkeel started without a state file.
func TestRackOfDownBrokerIsUnknown(t *testing.T) {
	withTopics := func(others int, first cluster.Topic) *cluster.Snapshot {
		topics := []cluster.Topic{first}
		for i := range others {
			topics = append(topics, onBrokers(fmt.Sprint("t", i), 1, 1, 2, 3))
		}
		return withDown(inRacks("abc-", topics...), 4)
	}
	for name, c := range map[string]struct {
		s    *cluster.Snapshot
		want []string
	}{
		"it has its share of replicas": {withTopics(0, onBrokers("orders", 1, 1, 4)), []string{"rack_loss unknown", "rack_loss .* seen=false"}},
		"it has a leftover replica":    {withTopics(10, onBrokers("orders", 1, 1, 4)), []string{"rack_loss unknown", "!seen"}},
		"it has no replicas":           {withTopics(10, onBrokers("orders", 1, 1, 2)), []string{"!rack_loss"}},
	} {
		t.Run(name, func(t *testing.T) {
			tracker := newRisks()
			wantText(t, describeRisks(tracker, inRacks("abca", onBrokers("orders", 1, 1, 4))), "rack_loss .* seen=true")
			wantText(t, describeRisks(tracker, c.s), c.want...)
		})
	}
}

func TestThrottles(t *testing.T) {
	rate := cluster.ThrottleRates{cluster.FollowerSide: 1000}
	none := cluster.ThrottleRates{}
	throttled := func(list string, rates cluster.ThrottleRates) *cluster.Snapshot {
		topic := onBrokers("t", 1, 1, 2)
		topic.Partitions[0].ISR = []int32{1}
		topic.ThrottleLists = map[cluster.ThrottleSide]*cluster.ThrottleList{cluster.FollowerSide: cluster.ParseThrottleList(list)}
		s := inRacks("---", topic)
		s.ThrottleRates = map[int32]cluster.ThrottleRates{1: none, 2: rates, 3: rate}
		return s
	}
	const found = "throttles replication for t-0|t-0 on broker 2 is throttled"
	for name, c := range map[string]struct {
		s            *cluster.Snapshot
		risk, reason string
	}{
		"list and rate":   {throttled("1:1, 0:2", rate), found, found},
		"all replicas":    {throttled("*", rate), found, found},
		"no rate":         {throttled("0:2", none), "!throttle", "!throttle"},
		"the other side":  {throttled("0:2", cluster.ThrottleRates{cluster.LeaderSide: 1}), "!throttle", "!throttle"},
		"a moved replica": {throttled("0:3", rate), "!throttle", "!throttle"},
		"no list":         {throttled("none", rate), "!throttle", "!throttle"},
		"an unknown rate": {throttled("0:2", nil), "leftover_throttle unknown", "!throttle"},
	} {
		t.Run(name, func(t *testing.T) {
			wantText(t, describeRisks(newRisks(), c.s), c.risk)
			problems, _, _ := new(Tracker).Update(c.s)
			wantText(t, problems[0].Reason+problems[0].Action, c.reason)
		})
	}
}

// Canceling removes the new replicas, which the partition may need by now.
func TestCancelKeepsWrites(t *testing.T) {
	for want, isr := range map[string][]int32{"--cancel": {1, 2, 4}, "!--cancel": {1, 4, 5}} {
		topic := onBrokers("t", 2, 1, 2, 3, 4, 5, 6)
		p := &topic.Partitions[0]
		p.Reassigning = true
		p.Adding = []int32{4, 5, 6}
		p.ISR = isr
		s := inRacks("------", topic)
		s.Reassignments = []cluster.Reassignment{{PartitionName: partitionName(&topic, p), IsStalled: true}}
		wantText(t, describeRisks(newRisks(), s), "is not making progress", want)
	}
}

func TestLeftoversGoToAnotherRack(t *testing.T) {
	busy := onBrokers("busy", 1, 1, 3, 4)
	busy.Partitions = slices.Repeat(busy.Partitions, 9)
	s := withDown(inRacks("aabcc", busy, onBrokers("t", 1, 1, 3, 5), onBrokers("u", 1, 2, 3)), 5)
	problems, _, _ := new(Tracker).Update(s)
	wantText(t, problems[0].Action, `"replicas":\[1,3,4\]`)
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
		problems, _, _ := new(Tracker).Update(withDown(withDown(inRacks(racks, onBrokers("t", 1, append(all[2:], 1, 2)...)), 1), 2))
		wantText(t, problems[0].Text+problems[0].Reason, want)
	}
}

func TestWorstSingleBroker(t *testing.T) {
	s := inRacks("---", onBrokers("a", 1, 1), onBrokers("b", 1, 2), onBrokers("c", 1, 2), onBrokers("d", 1, 3))
	wantText(t, describeRisks(newRisks(), s), "broker 2 would interrupt 2 of the 4 topics", "fails now, 2 topics")
}

func TestWorstTopicsHaveMostMessages(t *testing.T) {
	holding := func(name string, minISR int, messages int64, replicas ...int32) cluster.Topic {
		topic := onBrokers(name, minISR, replicas...)
		topic.Partitions[0].Start = cluster.OffsetAt(100)
		topic.Partitions[0].End = cluster.OffsetAt(100 + messages)
		return topic
	}
	s := inRacks("---",
		holding("_internal", 1, 0, 1),
		holding("empty", 1, 0, 1),
		holding("few", 1, 20, 1),
		holding("many", 1, 5000, 1),
		holding("many-more", 1, 5001, 1),
		holding("stays-online", 2, 90000, 1, 2),
		onBrokers("unknown", 1, 1),
	)
	risks, _, _ := newRisks().Update(s)
	want := []string{"_internal", "many", "many-more", "few", "unknown", "stays-online", "empty"}
	if got := risks[0].Topics; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAcceptedOfflinePartitions(t *testing.T) {
	for name, c := range map[string]struct {
		accepted     string
		downFor      time.Duration
		isSinglePoll bool
		want         *Alert
	}{
		"restart":               {".", 9 * time.Minute, false, alertBrokerDown},
		"outage":                {".", 10 * time.Minute, false, alertOffline},
		"partly accepted":       {"a", time.Minute, false, alertOffline},
		"command with state":    {".", time.Minute, true, alertBrokerDown},
		"command without state": {".", 0, true, alertOffline},
	} {
		s := withDown(inRacks("--", onBrokers("a", 1, 1), onBrokers("b", 1, 1)), 1)
		s.Broker(1).DownSince = s.Finished.Add(-c.downFor)
		s.IsSinglePoll = c.isSinglePoll
		tracker := Tracker{Accepted: config.Risks{Accept: []config.AcceptedRisk{{Kind: "broker_loss", Topics: regexp.MustCompile(c.accepted)}}}}
		if current, _, _ := tracker.Update(s); current[0].Alert != c.want.Name || len(current[0].Effects[0].Names) != 2 {
			t.Errorf("%s: got %s, %v", name, current[0].Alert, current)
		}
	}
}
