package problems_test

import (
	"testing"

	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestForOwner(t *testing.T) {
	s := clustertest.OnePartition(0, "up")
	s.Owners.Groups = map[string]string{"a": "first", "b": "second", "c": "second"}
	s.AlertTests = []cluster.AlertTest{{Alert: "KafkaBrokerDown"}, {Alert: "KafkaConsumerGroupLagging", Subject: "a"}}
	waiting := cluster.Effect{Text: "3 are waiting", Names: []string{"a", "b"}, More: 1, Of: cluster.AffectedGroups}
	s.Problems = []cluster.Problem{
		{Key: cluster.GroupKey("a"), Severity: cluster.SeverityCritical, Observed: true},
		{Key: cluster.BrokerKey(0), Severity: cluster.SeverityWarning, Effects: []cluster.Effect{waiting}, WaitingGroups: []string{"a", "c"}},
	}
	for owner, want := range map[string]struct {
		verdict cluster.Verdict
		tests   int
		effect  string
	}{
		"":       {cluster.Critical, 2, "3 are waiting (a, b and 1 more)"},
		"first":  {cluster.Critical, 2, "3 are waiting (a)"},
		"second": {cluster.Warning, 1, "3 are waiting (b, c)"},
		"third":  {cluster.Warning, 1, "3 are waiting"},
	} {
		own := problems.ForOwner(s, owner)
		clustertest.Equal(t, "verdict of "+owner, own.Verdict(), want.verdict)
		clustertest.Equal(t, "tests of "+owner, len(own.AlertTests), want.tests)
		clustertest.Equal(t, "effect of "+owner, own.Problem(cluster.BrokerKey(0)).Effects[0].String(), want.effect)
	}
}
