package problems_test

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestNotabilityOfInformation(t *testing.T) {
	s := clustertest.OnePartition(0, "up up up")
	active := func(a *alert.Alert, severity string, firesIn time.Duration) []cluster.AlertState {
		return []cluster.AlertState{{Name: a.Name, Severity: severity, Active: true, Fires: s.Finished.Add(firesIn)}}
	}
	group := cluster.GroupKey("g")
	for name, c := range map[string]struct {
		problem cluster.Problem
		want    cluster.Notability
	}{
		"a note":              {cluster.Problem{Key: cluster.KeyImbalance}, cluster.Minor},
		"excused":             {cluster.Problem{Key: cluster.KeyImbalance, Decision: cluster.Decision{Rule: cluster.RulePause}}, cluster.Notable},
		"a reassignment":      {cluster.Problem{Key: cluster.KeyReassignment}, cluster.Notable},
		"a missing voter":     {cluster.Problem{Key: cluster.KeyVoters}, cluster.Minor},
		"a catch-up":          {cluster.Problem{Key: cluster.KeyReplicasLag}, cluster.Ordinary},
		"a harmful catch-up":  {cluster.Problem{Key: cluster.KeyReplicasLag, Alerts: active(alert.UnderMinISR, "critical", time.Minute)}, cluster.Notable},
		"an overridden fault": {cluster.Problem{Key: cluster.BrokerKey(1), Alerts: active(alert.BrokerDown, "info", time.Minute)}, cluster.Notable},
		"pending lag":         {cluster.Problem{Key: group, Alerts: active(alert.Lagging, "info", time.Minute)}, cluster.Minor},
		"firing lag":          {cluster.Problem{Key: group, Alerts: active(alert.Lagging, "info", 0)}, cluster.Notable},
	} {
		all := []cluster.Problem{c.problem}
		all[0].Severity = cluster.SeverityInfo
		problems.Classify(s, all)
		clustertest.Equal(t, name, all[0].Notability, c.want)
	}
}

func TestMaintenanceExplainsNoEarlierFailure(t *testing.T) {
	s := clustertest.OnePartition(time.Hour, "up fenced up")
	s.Maintenance = []cluster.Announcement{{Node: "1", Since: s.Finished, Until: s.Finished.Add(time.Hour)}}
	for downFor, want := range map[time.Duration]bool{0: true, time.Hour: false} {
		all := []cluster.Problem{{Key: cluster.BrokerKey(1), Brokers: []int32{1}, Since: s.Finished.Add(-downFor)}}
		all[0].Decision.Rule = cluster.RuleMaintenance
		problems.Classify(s, all)
		clustertest.Equal(t, "planned after "+downFor.String(), all[0].IsPlanned, want)
	}
}

func TestTrackerClassifiesItsProblems(t *testing.T) {
	s := clustertest.OnePartition(0, "up up up")
	s.HiddenTopics = true
	current, _, _ := new(problems.Tracker).Update(s)
	if len(current) == 0 || current[len(current)-1].Notability != cluster.Minor {
		t.Errorf("got %v, want a minor note on hidden topics", current)
	}
}
