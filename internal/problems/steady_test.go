package problems

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// What a later stage says about a group must also reach the labels.
func TestSteadyReasonOfGroup(t *testing.T) {
	var groups cluster.Groups
	for _, name := range []string{"a", "b", "c"} {
		g := clustertest.LateGroup(name)
		g.Members = 1
		g.CommitsChanged = clustertest.T0
		g.Verdict = cluster.GroupVerdict{Status: cluster.StatusStalled, Reason: "for 60 min"}
		g.SteadyReason = "since 08:42"
		groups.Groups = append(groups.Groups, g)
	}
	groups.Groups[2].LastCause = groups.Groups[2].Verdict
	groups.Groups[2].Verdict.Status = cluster.StatusUnknown
	s := clustertest.NewSnapshot(time.Hour, clustertest.Metadata(), clustertest.Alive(0))
	s.Groups = cluster.NewResult(&groups)
	found, _, _ := new(Tracker).Update(s)
	reason := func(p cluster.Problem) string { return DiagnoseRow(s, &p, "").Reason }

	clustertest.WantText(t, found[0].Reason, "^2 other groups stopped.*for 60 min$")
	clustertest.WantText(t, reason(found[0]), "^2 other groups stopped.*since 08:42$")
	clustertest.WantText(t, reason(found[2]), "last known status was stalled", "!60 min")
	clustertest.WantText(t, reason(Fold(found)[0]), "^they were last seen working")
}

func TestSteadyFigures(t *testing.T) {
	for lag, want := range map[int64]string{999: "^messages", 1000: "^at least 1,000 ", 99_999: "^at least 10,000 ", 1<<63 - 1: "^at least 100,"} {
		var p finding
		p.addWaitingMessages(lag, true)
		clustertest.WantText(t, p.Effects[0].Steady, want)
	}
	for waited, want := range map[time.Duration]string{time.Minute: "up to 15 min", time.Hour: "over 15 min"} {
		var p finding
		p.addWait(&cluster.Group{Waited: cluster.AgeOf(waited), MaxLag: 15 * time.Minute})
		clustertest.WantText(t, p.Effects[0].Steady, want)
	}
}

func TestSteadyForecast(t *testing.T) {
	for left, want := range map[time.Duration]string{-time.Second: "30 min", 30 * time.Minute: "2 h", 13 * time.Hour: "24 h", 50 * time.Hour: "3 days"} {
		var p finding
		p.forecast("Full", "soon", "Left", left)
		clustertest.Equal(t, "forecast", p.Steady.Text, "Full within "+want)
	}
}

func TestOutageReplacesSteadyReason(t *testing.T) {
	var p finding
	p.Steady.Reason = "since 08:42"
	outage{alert: alert.Offline}.explain(&p, &cluster.Group{}, &finding{})
	clustertest.Equal(t, "steady reason", p.Steady.Reason, "")
}
