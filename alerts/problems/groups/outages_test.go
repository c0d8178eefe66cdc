package groups_test

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/problemstest"
)

// outageSnapshot has a lagging group that reads topic t. Broker 1 leads everything, and one topic rejects writes.
func outageSnapshot(at time.Duration, rejecting string, change func(*cluster.Group)) *cluster.Snapshot {
	var topics []cluster.Topic
	for _, name := range []string{cluster.OffsetsTopic, "other", "t"} {
		topic := clustertest.WithMinISR(clustertest.Topic(name, clustertest.Part(0, []int32{0, 1}, 1, []int32{1})), 1)
		if name == rejecting {
			topic.MinISR = 2
		}
		topics = append(topics, topic)
	}
	s := clustertest.NewSnapshot(at, clustertest.Metadata(topics...), clustertest.Brokers("down up up")...)
	g := cluster.Group{
		Name:    "g",
		Members: 1,
		Verdict: cluster.GroupVerdict{Status: cluster.StatusStalled},
		Topics:  []cluster.GroupOffsets{{Topic: "t", Commits: []cluster.Commit{{}}}},

		MembersSeen: s.Finished,
		LateSince:   s.Finished,
	}
	if change != nil {
		change(&g)
	}
	s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
	return s
}

func TestGroupInOutage(t *testing.T) {
	const offsets = cluster.OffsetsTopic
	leftAgo := func(d time.Duration) func(*cluster.Group) {
		return func(g *cluster.Group) {
			g.Members = 0
			g.MembersSeen = g.MembersSeen.Add(-d)
		}
	}
	for name, c := range map[string]struct {
		// rejecting has the topic of each poll.
		rejecting   []string
		change      func(*cluster.Group)
		override    func(*alert.Alert)
		alerts      bool
		namesOutage bool
	}{
		"its topic":            {rejecting: []string{"t", "t"}, namesOutage: true},
		"its offsets":          {rejecting: []string{offsets, offsets}, namesOutage: true},
		"members left with it": {rejecting: []string{offsets}, change: leftAgo(10 * time.Second), namesOutage: true},
		"strict":               {rejecting: []string{offsets, offsets}, change: func(g *cluster.Group) { g.Strict = true }, alerts: true, namesOutage: true},
		"another topic":        {rejecting: []string{"other"}, alerts: true},
		"offsets in ZooKeeper": {rejecting: []string{offsets}, change: func(g *cluster.Group) { g.InZooKeeper = true }, alerts: true},
		"failing before":       {rejecting: []string{"", "t", "t"}, alerts: true},
		"members left before":  {rejecting: []string{"t"}, change: leftAgo(2 * time.Minute), alerts: true},
		"lagging at the start": {rejecting: []string{"t"}, change: func(g *cluster.Group) { g.WasLagging = true }, alerts: true},
		"keeps committing":     {rejecting: []string{"t", "t", "t"}, change: func(g *cluster.Group) { g.CommitsChanged = g.LateSince }, alerts: true},
		"no recovery":          {rejecting: []string{"t", ""}, alerts: true},
		"loses messages":       {rejecting: []string{"t"}, change: func(g *cluster.Group) { g.LostAt = g.LateSince }, alerts: true},
		"outage has no alert":  {rejecting: []string{"t"}, override: func(a *alert.Alert) { a.Disabled = true }, alerts: true},
		"outage is info":       {rejecting: []string{"t"}, override: func(a *alert.Alert) { a.Severity = "info" }, alerts: true},
		"outage is a warning":  {rejecting: []string{"t"}, override: func(a *alert.Alert) { a.Severity = "warning" }, namesOutage: true},
		"critical beside a warning": {
			rejecting: []string{"t"},
			change:    func(g *cluster.Group) { g.Critical = true },
			override:  func(a *alert.Alert) { a.Severity = "warning" },
			alerts:    true,
		},
		"critical":              {rejecting: []string{"t"}, change: func(g *cluster.Group) { g.Critical = true }, namesOutage: true},
		"outage alerts late":    {rejecting: []string{"t"}, override: func(a *alert.Alert) { a.After = time.Hour }, alerts: true},
		"outage alerts in time": {rejecting: []string{"t"}, override: func(a *alert.Alert) { a.After = 5 * time.Minute }, namesOutage: true},
	} {
		tracker := problems.Tracker{Table: alert.Table{}}
		for name, a := range alert.Defaults() {
			if c.override != nil && name == alert.UnderMinISR.Name {
				c.override(&a)
			}
			tracker.Table[name] = a
		}
		var s *cluster.Snapshot
		for i, topic := range c.rejecting {
			s = outageSnapshot(time.Duration(i)*time.Minute, topic, c.change)
			s.Problems, _, _ = tracker.Update(s)
		}
		p := s.Problem(cluster.GroupKey("g"))
		if alerts := len(p.ActiveAlerts()) > 0; alerts != c.alerts || strings.Contains(p.Action(), alert.UnderMinISR.Name) != c.namesOutage {
			t.Errorf("%s: alerts %t, because %s: %s", name, alerts, p.Reason, p.Action())
		}
	}
}

// Partition 0 is offline, and partition 1 works.
func TestGroupBesideOfflinePartition(t *testing.T) {
	for name, c := range map[string]struct {
		lagging int32
		commits bool
		alerts  bool
	}{
		"survived the outage, and lags elsewhere": {lagging: 1, commits: true, alerts: true},
		"lags only in the offline partition":      {lagging: 0, commits: true},
		"stopped with the outage":                 {lagging: 1},
	} {
		tracker := problems.Tracker{Table: alert.Defaults()}
		var s *cluster.Snapshot
		for _, at := range []time.Duration{0, time.Minute, 2 * time.Minute} {
			partitions := clustertest.Partitions(clustertest.Part(0, []int32{0}, -1, []int32{0}), clustertest.Part(1, []int32{1}, 1, []int32{1}))
			s = clustertest.NewSnapshot(at, partitions, clustertest.Brokers("down up up")...)
			s.Groups = outageSnapshot(at, "", func(g *cluster.Group) {
				g.MaxLag = time.Minute
				g.Topics[0].Commits = []cluster.Commit{{Partition: 0}, {Partition: 1, LagTime: cluster.AgeOf(time.Second)}}
				g.Topics[0].Commits[c.lagging].LagTime = cluster.AgeOf(time.Hour)
				if c.commits {
					g.CommitsChanged = s.Finished
				}
			}).Groups
			s.Problems, _, _ = tracker.Update(s)
		}
		clustertest.Equal(t, name, len(s.Problem(cluster.GroupKey("g")).ActiveAlerts()) > 0, c.alerts)
	}
}

// An outage without an alert does not hide another one.
func TestGroupInTwoOutages(t *testing.T) {
	for disabled, named := range map[*alert.Alert]*alert.Alert{alert.UnderMinISR: alert.Offline, alert.Offline: alert.UnderMinISR} {
		tracker := problems.Tracker{Table: maps.Clone(alert.Defaults())}
		a := tracker.Table[disabled.Name]
		a.Disabled = true
		tracker.Table[a.Name] = a
		s := clustertest.NewSnapshot(0, clustertest.Metadata(
			clustertest.WithMinISR(clustertest.Topic(cluster.OffsetsTopic, clustertest.Part(0, []int32{0, 1}, 1, []int32{1})), 2),
			clustertest.Topic("t", clustertest.Part(0, []int32{0}, -1, []int32{0})),
		), clustertest.Brokers("down up up")...)
		s.Groups = outageSnapshot(0, "", nil).Groups
		s.Problems, _, _ = tracker.Update(s)
		if p := s.Problem(cluster.GroupKey("g")); len(p.ActiveAlerts()) > 0 || !strings.Contains(p.Action(), named.Name) {
			t.Errorf("without %s: %v, %s", disabled.Name, p.ActiveAlerts(), p.Action())
		}
	}
}

func TestLeaderInOutage(t *testing.T) {
	for broker, isBlamed := range map[int32]bool{1: false, 2: true} {
		s := outageSnapshot(0, "t", nil)
		fault := cluster.Fault{Target: cluster.BrokerTarget(broker), Reason: cluster.ReasonRetriable, Err: sarama.ErrOffsetNotAvailable}
		s.Outcomes[cluster.SourceOffsets] = cluster.Outcome{Faults: []cluster.Fault{fault}}
		if keys := clustertest.Keys(problemstest.Problems(s)); strings.Contains(keys, string(cluster.KindNotReady)) != isBlamed {
			t.Errorf("broker %d serves no offsets: %s", broker, keys)
		}
	}
}

func TestOutageWithoutController(t *testing.T) {
	for brokers, want := range map[string]int{"up down down": 1, "up up down": 0} {
		s := clustertest.NewSnapshot(0, clustertest.Partitions(clustertest.Part(0, []int32{0, 1, 2}, 0, nil)), clustertest.Brokers(brokers)...)
		s.Groups = outageSnapshot(0, "", nil).Groups
		metadata, _ := s.Metadata.Get()
		metadata.StatesUnknown = true
		clustertest.Equal(t, brokers, len(problemstest.DetectorOf(s).Impacts.Groups), want)
	}
}
