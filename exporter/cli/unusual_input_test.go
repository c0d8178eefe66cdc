package cli

import (
	"os"
	"testing"

	"github.com/evenkeel/evenkeel/exporter/alerting"
	"github.com/evenkeel/evenkeel/internal/config"
)

// TestUnusualInput has valid files that look like mistakes.
func TestUnusualInput(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"token":      "",
		"alerts.yml": "x-labels: &l {team: a}\nalerts: {labels: *l}",
		"rules.yml": `
namespace: kafka
x-labels: &l {severity: page}
groups:
  - name: g
    partial_response_strategy: warn
    x-text: &text {summary: “Down”}
    rules:
      - {alert: A, expr: kafka_brokers < 1, labels: *l, annotations: {summary: “Down”}}
      - {alert: B, expr: kafka_brokers < 2, annotations: *text}`,
		"evenkeel.yml": `
clusters:
  - {name: a, kafka: {brokers: ["127.0.0.1:1"], sasl: {mechanism: PLAIN, username: a, password: &pw secret}}}
  - {name: b, kafka: {brokers: ["127.0.0.1:2"], sasl: {mechanism: OAUTHBEARER, oauth: {token_file: token}}}}
alerts: {evaluate: true, rule_files: [rules.yml]}`,
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if cfg, err := config.LoadAlerts("alerts.yml"); err != nil || cfg.Alerts.Labels["team"] != "a" {
		t.Errorf("got %+v, %v", cfg, err)
	}
	cfg, err := config.Load("evenkeel.yml")
	if err != nil {
		t.Fatal(err)
	}
	if cfg.Clusters[0].Kafka.SASL.Password != "secret" || len(cfg.Warnings) != 1 {
		t.Errorf("the password is wrong, or the warnings: %v", cfg.Warnings)
	}
	if _, err := alerting.NewPlan(cfg); err != nil {
		t.Error(err)
	}
	if err := checkStart(cfg); err != nil {
		t.Error(err)
	}
}
