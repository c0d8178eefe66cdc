package problems

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
)

// The problem of a missing group ends, unless its own coordinator has not answered.
func TestMissingGroup(t *testing.T) {
	const name = "billing"
	own := cluster.CoordinatorPartition(name, 2)
	other := 1 - own
	for what, c := range map[string]struct {
		change func(s *cluster.Snapshot, groups *cluster.Groups)
		stays  bool
	}{
		"all answer":                 {func(*cluster.Snapshot, *cluster.Groups) {}, false},
		"another broker is down":     {func(s *cluster.Snapshot, _ *cluster.Groups) { s.Brokers[other] = clustertest.Down(other) }, false},
		"another broker fails":       {func(_ *cluster.Snapshot, g *cluster.Groups) { g.FailedCoordinators = []int32{other} }, false},
		"its coordinator is down":    {func(s *cluster.Snapshot, _ *cluster.Groups) { s.Brokers[own] = clustertest.Down(own) }, true},
		"its coordinator is loading": {func(_ *cluster.Snapshot, g *cluster.Groups) { g.FailedCoordinators = []int32{own} }, true},
	} {
		snapshot := func(groups *cluster.Groups) *cluster.Snapshot {
			offsets := clustertest.Topic(cluster.OffsetsTopic, clustertest.Part(0, []int32{0}, 0, []int32{0}), clustertest.Part(1, []int32{1}, 1, []int32{1}))
			s := clustertest.NewSnapshot(0, clustertest.Metadata(offsets), clustertest.Brokers("up up")...)
			s.Groups = cluster.NewResult(groups)
			return s
		}
		var tracker Tracker
		tracker.Update(snapshot(&cluster.Groups{Groups: []cluster.Group{clustertest.LateGroup(name)}}))
		groups := &cluster.Groups{}
		s := snapshot(groups)
		c.change(s, groups)
		s.Problems, _, _ = tracker.Update(s)
		clustertest.Equal(t, what+": the problem stays for one poll", s.Problem(cluster.GroupKey(name)) != nil, true)
		s.Problems, _, _ = tracker.Update(s)
		clustertest.Equal(t, what+": the problem stays", s.Problem(cluster.GroupKey(name)) != nil, c.stays)
	}
}

// Kafka accepts commits of a group without a name. That its status is unknown says nothing about other groups.
func TestGroupWithEmptyName(t *testing.T) {
	nameless := cluster.Group{Verdict: cluster.GroupVerdict{Status: cluster.StatusUnknown}}
	recovered := cluster.Group{Name: "billing", Members: 1, Verdict: cluster.GroupVerdict{Status: cluster.StatusOK}}
	var tracker Tracker
	var current []cluster.Problem
	for _, g := range []cluster.Group{clustertest.LateGroup("billing"), recovered} {
		s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0))
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{nameless, g}})
		current, _, _ = tracker.Update(s)
	}
	clustertest.Equal(t, "problems", clustertest.Keys(current), "")
}

func TestObjectiveAdvice(t *testing.T) {
	for name, c := range map[string]struct {
		change func(g *cluster.Group)
		want   string
	}{
		"first outage": {func(*cluster.Group) {}, ""},
		"second wait":  {func(g *cluster.Group) { g.EarlierWait = 23 * time.Hour }, "max_lag: 29h"},
		"always behind": {func(g *cluster.Group) {
			g.Verdict.Status = cluster.StatusSlow
			g.HasConstantAge = true
		}, "max_lag: 30m"},
		"falling behind": {func(g *cluster.Group) {
			g.Verdict.Status = cluster.StatusSlow
			g.EarlierWait = 23 * time.Hour
		}, ""},
	} {
		g := clustertest.LateGroup("billing")
		g.Waited = cluster.AgeOf(20 * time.Minute)
		c.change(&g)
		clustertest.Equal(t, name, regexp.MustCompile(`max_lag: \w+`).FindString(objectiveAdvice(&g).Steps.Text()), c.want)
	}
}

func TestRecoveredGroupHasNoCause(t *testing.T) {
	g := &cluster.Group{Members: 1, KeepsRebalancing: true, Verdict: cluster.GroupVerdict{Status: cluster.StatusOK, Reason: "no lag"}}
	c := groupCause(&cluster.Snapshot{}, g)
	clustertest.Equal(t, "reason and action", c.reason+c.advice.Steps.Text(), "")
}

func TestGroupStuckBeforeFirstPoll(t *testing.T) {
	g := clustertest.LateGroup("billing")
	g.DueSince = clustertest.T0.Add(-time.Hour)
	s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0))
	s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
	var tracker Tracker
	current, _, _ := tracker.Update(s)
	clustertest.Equal(t, "fires", lifecycle.ActiveAlerts(current)[0].Fires, s.Finished)
}

func TestLongerObjectiveIsNoAdviceAgainstLoss(t *testing.T) {
	for name, change := range map[string]func(*cluster.Group){
		"lagging":   func(*cluster.Group) {},
		"will lose": func(g *cluster.Group) { g.NextLoss = clustertest.T0.Add(time.Hour) },
		"has lost":  func(g *cluster.Group) { g.LostAt = clustertest.T0 },
	} {
		g := clustertest.LateGroup("billing")
		change(&g)
		s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0))
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
		s.Problems, _, _ = new(Tracker).Update(s)
		steps := s.Problem(cluster.GroupKey(g.Name)).Advice.Steps
		isAdvised := slices.ContainsFunc(steps, func(step advice.Step) bool { return step.ID == "raise objective" })
		clustertest.Equal(t, name, isAdvised, name == "lagging")
	}
}

func TestWaitingMessagesWithUnknownPartition(t *testing.T) {
	for want, secondEnd := range map[string]cluster.Offset{
		"15 messages are waiting":          cluster.OffsetAt(5),
		"at least 10 messages are waiting": {},
	} {
		topic := clustertest.WithPartitions(2, clustertest.OnBrokers("t", 1, 0))
		topic.Partitions[0].End = cluster.OffsetAt(10)
		topic.Partitions[1].End = secondEnd
		g := clustertest.LateGroup("billing")
		g.Topics = []cluster.GroupOffsets{{Topic: "t", Commits: []cluster.Commit{
			{Partition: 0, Offset: cluster.OffsetAt(0), Verdict: cluster.StatusStopped},
			{Partition: 1, Offset: cluster.OffsetAt(0), Verdict: cluster.StatusUnknown},
		}}}
		s := clustertest.NewSnapshot(0, clustertest.Metadata(topic), clustertest.Alive(0))
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
		effects := detect(s)[0].Effects
		clustertest.Equal(t, "effect", effects[len(effects)-1].Text, want)
	}
}

func TestGroupCauseHasBothMeasurements(t *testing.T) {
	s := &cluster.Snapshot{Finished: time.Now()}
	g := &cluster.Group{LagTime: cluster.AgeOf(12 * time.Minute)}
	if reason := groupCause(s, g).reason; strings.Contains(reason, "12 min") {
		t.Errorf("without an earlier measurement: got %q", reason)
	}
	g.EarlierLagTime = cluster.AgeOf(9 * time.Minute)
	g.EarlierLagTimeAt = s.Finished.Add(-time.Hour)
	if reason := groupCause(s, g).reason; !regexp.MustCompile("12 min.* 9 min.* 60 min").MatchString(reason) {
		t.Errorf("got %q", reason)
	}
}
