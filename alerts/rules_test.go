package alerts_test

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql/parser"
	"go.yaml.in/yaml/v3"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/config"
)

// rules returns the rules for a Prometheus server by name.
func rules(t *testing.T, cfg config.Alerts) map[string]rulefmt.Rule {
	t.Helper()
	files, err := alerts.ForPrometheus(cfg)
	if err != nil {
		t.Fatal(err)
	}
	joined, err := alerts.Join(files)
	if err != nil {
		t.Fatal(err)
	}
	var content rulefmt.RuleGroups
	if err := yaml.Unmarshal(joined, &content); err != nil {
		t.Fatal(err)
	}
	byName := map[string]rulefmt.Rule{}
	for _, g := range content.Groups {
		for _, r := range g.Rules {
			byName[r.Alert] = r
		}
	}
	return byName
}

func TestOverride(t *testing.T) {
	disabled := false
	enabled := true
	after := 5 * time.Minute
	threshold := 1234567.5
	got := rules(t, config.Alerts{
		Labels: map[string]string{"namespace": "kafka", "severity": "ignored"},
		Overrides: map[string]config.AlertOverride{
			"KafkaBrokerDown":        {Enabled: &disabled},
			"KafkaUnderMinISR":       {Enabled: &enabled, Severity: "warning"},
			"KafkaBrokerUnreachable": {For: &after, Labels: map[string]string{"team": "storage", "component": "disk"}},
			"ZooKeeperSlow":          {Threshold: &threshold},
			"EvenkeelWatchdog":       {Enabled: &disabled}, // not for Prometheus
		},
	})
	if _, ok := got["KafkaBrokerDown"]; ok || len(got) != len(alert.Names())-2 {
		t.Errorf("%d alerts, KafkaBrokerDown %t", len(got), ok)
	}
	if r := got["KafkaUnderMinISR"]; r.Labels["severity"] != "warning" || r.Labels["namespace"] != "kafka" {
		t.Errorf("changed severity: %+v", r)
	}
	if r := got["KafkaNoController"]; r.Labels["severity"] != "critical" || r.Labels["namespace"] != "kafka" {
		t.Errorf("without an override: %+v", r)
	}
	if r := got["KafkaBrokerUnreachable"]; !strings.Contains(r.Expr, " - 5 * 60 # delay\n") || r.Labels["team"] != "storage" || r.Labels["component"] != "disk" {
		t.Errorf("changed for and labels: %+v", r)
	}
	// The running evenkeel may have another threshold.
	if r := got["ZooKeeperSlow"]; !strings.Contains(r.Expr, " > 1.2345675e+06)") || r.For != model.Duration(5*time.Minute) {
		t.Errorf("changed threshold: %+v", r)
	}
}

func TestOverrideErrors(t *testing.T) {
	threshold := 1.0
	for name, want := range map[string]string{
		"KafkaBrokerDwn":    "alerts.overrides.KafkaBrokerDwn: ",
		"KafkaNoController": "alerts.overrides.KafkaNoController: ",
	} {
		cfg := config.Alerts{Overrides: map[string]config.AlertOverride{name: {Threshold: &threshold}}}
		if _, err := alerts.ForPrometheus(cfg); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: error %v", name, err)
		}
		if _, err := alerts.Override(nil, cfg); name == "KafkaBrokerDwn" && (err == nil || !strings.HasPrefix(err.Error(), want)) {
			t.Errorf("%s with rule files: error %v", name, err)
		}
	}
}

// TestOverrideOfRuleFiles changes a user's own rules.
func TestOverrideOfRuleFiles(t *testing.T) {
	threshold := 7.0
	files := []alerts.File{{Name: "own.yml", Content: []byte(`groups:
  - name: g
    rules:
      - {alert: Own, expr: "kafka_partitions > 1 # threshold\n"}
      - {alert: Other, expr: kafka_partitions > 1}
`)}}
	for name, want := range map[string]string{"Own": "> 7 # threshold", "Other": ""} {
		changed, err := alerts.Override(files, config.Alerts{Overrides: map[string]config.AlertOverride{name: {Threshold: &threshold}}})
		if want == "" {
			if err == nil {
				t.Errorf("%s: accepted a threshold", name)
			}
			continue
		}
		if err != nil || !strings.Contains(string(changed[0].Content), want) {
			t.Errorf("%s: %s, %v", name, changed, err)
		}
	}
}

// TestThresholds checks that each threshold can be compared in a rule.
func TestThresholds(t *testing.T) {
	threshold := 1000.0
	overrides := map[string]config.AlertOverride{}
	for _, a := range alert.Defaults() {
		if a.Unit != "" {
			overrides[a.Name] = config.AlertOverride{Threshold: &threshold}
		}
	}
	got := rules(t, config.Alerts{Overrides: overrides})
	for name := range overrides {
		if _, err := parser.NewParser(parser.Options{}).ParseExpr(got[name].Expr); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestMaxPollInterval checks the limit against the alerts: the last poll must not get too old for
// EvenkeelAbsent, and what a single poll sees must not last long enough to fire.
func TestMaxPollInterval(t *testing.T) {
	const scrapeInterval = 15 * time.Second
	for _, a := range alert.Defaults() {
		if a.After > 0 && a.After < config.MaxPollInterval {
			t.Errorf("%s fires after %s, which is less than the poll interval of %s", a.Name, a.After, config.MaxPollInterval)
		}
		if age := 2*config.MaxPollInterval + scrapeInterval; a.Name == "EvenkeelAbsent" && age >= 2*time.Minute+a.After {
			t.Errorf("EvenkeelAbsent fires if the last poll is %s old", age)
		}
	}
}

// TestReadableRules checks that each file explains itself, and that each rule has its delay once, at the end of a line.
func TestReadableRules(t *testing.T) {
	for _, f := range alerts.Files() {
		if header, _, _ := strings.Cut(string(f.Content), "groups:"); !strings.Contains(header, "alerts.overrides") {
			t.Errorf("%s starts with %q", f.Name, header)
		}
	}
	table := alert.Defaults()
	for name, r := range rules(t, config.Alerts{}) {
		a := table[name]
		if a.Expr != "" {
			continue
		}
		if strings.Count(r.Expr+"\n", " # delay\n") != 1 || !strings.Contains(alerts.PendingExpr(r.Expr), ") # delay") {
			t.Errorf("%s: cannot find the delay in %s", name, r.Expr)
		}
		isOrdinary := a.Refuted == "" && a.Label != "consumergroup" && a.Label != "topic"
		if isOrdinary && strings.Count(r.Expr, "\n") > 1 {
			t.Errorf("%s has more than two lines: %s", name, r.Expr)
		}
	}
}
