package groups_test

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems"
	"github.com/evenkeel/evenkeel/internal/testutil/clustertest"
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
	found, _, _ := new(problems.Tracker).Update(s)
	reason := func(p cluster.Problem) string { return problems.DiagnoseRow(s, &p, "").Reason }

	clustertest.WantText(t, found[0].Reason, "^2 other groups stopped.*for 60 min$")
	clustertest.WantText(t, reason(found[0]), "^2 other groups stopped.*since 08:42$")
	clustertest.WantText(t, reason(found[2]), "last known status was stalled", "!60 min")
	clustertest.WantText(t, reason(problems.Fold(found)[0]), "^they were last seen working")
}
