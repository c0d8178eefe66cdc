package alerts_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/config"
)

func TestOverrideErrors(t *testing.T) {
	threshold := 1.0
	for name, want := range map[string]string{
		"KafkaBrokerDwn":    "alerts.overrides.KafkaBrokerDwn: ",
		"KafkaNoController": "alerts.overrides.KafkaNoController: ",
	} {
		cfg := config.Alerts{Overrides: map[string]config.AlertOverride{name: {Threshold: &threshold}}}
		if _, err := alerts.Rules(cfg); err == nil || !strings.HasPrefix(err.Error(), want) {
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

// evenkeel applies the delay before it exports an alert, so the rule must not wait again.
func TestDelayOfCopiedRules(t *testing.T) {
	const name = "KafkaBrokerDown"
	cfg := config.Alerts{Overrides: map[string]config.AlertOverride{name: {For: new(time.Hour)}}}
	for expr, want := range map[string]time.Duration{`kafka_alert_firing{alert="KafkaBrokerDown"}`: 0, "kafka_brokers < 3": time.Hour} {
		content := fmt.Appendf(nil, "groups: [{name: g, rules: [{alert: %s, expr: %q}]}]", name, expr)
		files, err := alerts.Override([]alerts.File{{Name: "own.yml", Content: content}}, cfg)
		if err != nil {
			t.Fatal(err)
		}
		if got := groupsOf(t, files[0].Content)[0].Rules[0].For; time.Duration(got) != want {
			t.Errorf("%s waits for %s, want %s", expr, got, want)
		}
	}
}
