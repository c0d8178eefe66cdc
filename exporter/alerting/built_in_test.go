package alerting

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/ruler"
	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

// An alert whose rule is not found after an upgrade would notify again.
func TestAlertsOfLastReleaseAreRestored(t *testing.T) {
	file, err := state.Read("../cli/testdata/releases/0.10.0/state.json", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	clusterRules, processRules, err := builtInRules(config.Alerts{})
	if err != nil {
		t.Fatal(err)
	}
	for name, rules := range map[string][]*ruler.Rule{"prod": clusterRules, Process: processRules} {
		stored := file.Cluster(name).Alerts
		e := ruler.New(ruler.Options{Rules: rules})
		e.Restore(stored, time.Now())
		if restored := e.Save(); len(stored) == 0 || len(restored) != len(stored) {
			t.Errorf("%q: restored %v of %v", name, restored, stored)
		}
	}
}

// Release 0.10.0 has saved the firing alerts only with its incidents. One that is not found there would resolve early.
func TestAlertsOfLastReleaseKeepFiring(t *testing.T) {
	rules, _, err := builtInRules(config.Alerts{})
	if err != nil {
		t.Fatal(err)
	}
	file, err := state.Read("../cli/testdata/releases/0.10.0/state.json", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	record, err := file.ReadIncidents("prod")
	if err != nil {
		t.Fatal(err)
	}
	s := &cluster.Snapshot{Finished: record.Fired().At.Add(time.Minute)}
	s.Alerts = record.Fired().Next(s, nil, false).Alerts
	e := ruler.New(ruler.Options{Rules: rules})
	e.Restore(file.Cluster("prod").Alerts, s.Finished)
	e.Observe(t.Context(), ruler.Poll{At: s.Finished, Samples: slices.Values([]ruler.Sample{}), Firing: firingIn(s)})
	firing := slices.DeleteFunc(slices.Clone(e.Alerts()), func(a ruler.AlertStatus) bool { return a.State != ruler.Firing })
	if len(firing) != 4 {
		t.Errorf("want three alerts and a test, got %v", firing)
	}
}

// evenkeel rules cannot know the alerts in extra_rule_files, and must accept the same overrides as the server.
func TestOverrideOfOtherAlertIsRefused(t *testing.T) {
	if _, _, err := builtInRules(config.Alerts{Overrides: map[string]config.AlertOverride{"Backlog": {}}}); err == nil {
		t.Error("the override was accepted")
	}
}
