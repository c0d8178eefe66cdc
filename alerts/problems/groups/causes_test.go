package groups

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/problems/detect"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestHotPartition(t *testing.T) {
	for _, status := range []cluster.GroupStatus{cluster.StatusSlow, cluster.StatusCatchingUp} {
		g := &cluster.Group{Members: 1, Verdict: cluster.GroupVerdict{Status: status}, ExpectedCatchUp: time.Unix(1, 0)}
		for _, g.Symptom = range []cluster.GroupSymptom{"", cluster.HotPartitions} {
			if action := groupCause(&cluster.Snapshot{}, g).advice; action.Has(groupAdvice[status].Steps[0].ID) != (g.Symptom == "") {
				t.Errorf("%s with symptom %q: got %q", status, g.Symptom, action.Steps)
			}
		}
	}
}

func TestRecoveredGroupHasNoCause(t *testing.T) {
	g := &cluster.Group{Members: 1, KeepsRebalancing: true, Verdict: cluster.GroupVerdict{Status: cluster.StatusOK, Reason: "no lag"}}
	c := groupCause(&cluster.Snapshot{}, g)
	clustertest.Equal(t, "reason and action", c.reason+c.advice.Steps.Text(), "")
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

func TestGroupStuckSince(t *testing.T) {
	for name, c := range map[string]struct {
		// Both durations count back from now.
		commitsChanged, lagTime time.Duration
		want                    time.Duration
	}{
		"it was idle before":   {time.Hour, time.Minute, time.Minute},
		"it was behind before": {time.Minute, time.Hour, time.Minute},
	} {
		g := cluster.Group{
			LagTime:        cluster.AgeOf(c.lagTime),
			CommitsChanged: clustertest.T0.Add(-c.commitsChanged),
		}
		clustertest.Equal(t, name, clustertest.T0.Sub(stuckSince(&g, clustertest.T0)), c.want)
	}
	clustertest.Equal(t, "no commit was observed", stuckSince(&cluster.Group{LagTime: cluster.AgeOf(0)}, clustertest.T0).IsZero(), true)
}

func TestSteadyFigures(t *testing.T) {
	for lag, want := range map[int64]string{999: "^messages", 1000: "^at least 1,000 ", 99_999: "^at least 10,000 ", 1<<63 - 1: "^at least 100,"} {
		var p detect.Finding
		addWaitingMessages(&p, lag, true)
		clustertest.WantText(t, p.Effects[0].Steady, want)
	}
	for waited, want := range map[time.Duration]string{time.Minute: "up to 15 min", time.Hour: "over 15 min"} {
		var p detect.Finding
		addWait(&p, &cluster.Group{Waited: cluster.AgeOf(waited), MaxLag: 15 * time.Minute})
		clustertest.WantText(t, p.Effects[0].Steady, want)
	}
}

func TestOutageReplacesSteadyReason(t *testing.T) {
	var p detect.Finding
	p.Steady.Reason = "since 08:42"
	explain(detect.Outage{Alert: alert.Offline}, &p, &cluster.Group{}, &detect.Finding{})
	clustertest.Equal(t, "steady reason", p.Steady.Reason, "")
}

func TestKnownRetryDelayExplainsNoConstantAge(t *testing.T) {
	g := clustertest.LateGroup("billing")
	g.HasConstantAge = true
	g.RetryDelay = time.Hour
	clustertest.Equal(t, "suggests a delay", objectiveAdvice(&g).Has("fit delay"), false)
}

func TestUnreadTopicsAreNamed(t *testing.T) {
	g := &cluster.Group{UnreadTopics: []cluster.UnreadTopic{{Topic: "a"}}}
	clustertest.WantText(t, unreadCause(&cluster.Snapshot{}, g).reason, "topic a", "!either")
	g.UnreadTopics = append(g.UnreadTopics, cluster.UnreadTopic{Topic: "b"}, cluster.UnreadTopic{Topic: "c"})
	clustertest.WantText(t, unreadCause(&cluster.Snapshot{}, g).reason, "topic a", "topics b, c")
}
