package alertstate_test

import (
	"testing"

	"github.com/evenkeel/evenkeel/alerts/alertstate"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestSupersedes(t *testing.T) {
	for _, c := range []struct {
		earlier, next   cluster.AlertRule
		hasEarlierFired bool
		want            bool
	}{
		{"", cluster.RuleInformation, false, true},
		{"", cluster.RuleExpected, false, true},
		{cluster.RuleInformation, cluster.RuleExpected, false, true},
		{cluster.RulePending, cluster.RuleExpected, false, false},
		{cluster.RulePending, cluster.RuleInformation, false, false},
		{cluster.RuleCovered, cluster.RulePending, false, true},
		{cluster.RuleCovered, cluster.RulePending, true, false},
		{cluster.RuleCovered, cluster.RuleFiring, true, true},
		{cluster.RuleFiring, cluster.RuleMaintenance, true, false},
	} {
		if got := alertstate.Supersedes(cluster.Decision{Rule: c.next}, cluster.Decision{Rule: c.earlier}, c.hasEarlierFired); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
