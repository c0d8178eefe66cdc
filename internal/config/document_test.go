package config

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestMisreadValues checks what YAML would drop or take literally. Each mistake is in the fourth line.
func TestMisreadValues(t *testing.T) {
	const login = "    kafka: {sasl: {mechanism: PLAIN, username: u, password: %s}}\n"
	for _, line := range []string{
		"--- {state_file: a}",
		fmt.Sprintf(login, "!hunter2 2026"),
		fmt.Sprintf(login, "&hunter2 "),
		fmt.Sprintf(login, "“hunter2”"),
		"alerts: {overrides: {ZooKeeperSlow: {threshold: .nan}}}",
		"alerts: {labels: {team: '{{ oops'}}",
		"alerts: {annotations: {wiki: '{{ oops'}}",
		"alerts: {overrides: {ZooKeeperSlow: {annotations: {runbook-url: a}}}}",
		"alerts: {overrides: {ZooKeeperSlow: {labels: {team: '{{ oops }}'}}}}",
		"alerts: {labels: {team: '{{ .Values.team }}'}}",
		"alerts: {evaluate: true, alertmanagers: [{url: 'http://a', basic_auth: {username_file: u}}]}",
		"state_file: false",
		"state_file: /dev/null",
		"state_file: ~/state.json",
	} {
		_, err := Parse("f.yml", []byte(minimal(line)))
		if err == nil || !strings.HasPrefix(err.Error(), "f.yml:4: ") || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got error %v", line, err)
		}
	}
}

func TestDoubtfulValues(t *testing.T) {
	for text, want := range map[string]int{
		"alerts: {evaluate: true, alertmanagers: [{url: 'http://a', tls: {enabled: true}}]}":                   1,
		"    kafka:\n      sasl:\n        mechanism: PLAIN\n        username: u\n        password: a #b\n":     1,
		"    kafka:\n      sasl:\n        mechanism: PLAIN\n        username: u\n        password: a # note\n": 0,
		"alerts:\n  labels:\n    channel: #kafka\n":                                                            1,
		"alerts:\n  labels:\n    site: „Nord“ und „Süd“\n":                                                     0,
	} {
		if got := parse(t, minimal(text)).Warnings; len(got) != want {
			t.Errorf("%s: got warnings %v", text, got)
		}
	}
}

func TestSeveritiesIgnoreCase(t *testing.T) {
	for typed, want := range map[string]string{"Critical": "critical", "WARNING": "warning", "Info": "info", "None": "none", "P1": "P1"} {
		override := "overrides: {A: {severity: " + typed + ", labels: {severity: " + typed + ", team: Info}}}"
		text := "clusters: [{name: a, kafka: {brokers: [k:1]}, alerts: {" + override + "}}]\nalerts: {labels: {severity: " + typed + "}, " + override + "}"
		file := filepath.Join(t.TempDir(), "evenkeel.yml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		forRules, err := LoadAlerts(file)
		if err != nil {
			t.Fatal(err)
		}
		cfg := parse(t, text)
		if got := cfg.Alerts.Labels["severity"]; got != want || len(cfg.Warnings) > 0 {
			t.Errorf("%s: got the label %s, and the warnings %v", typed, got, cfg.Warnings)
		}
		for _, o := range []AlertOverride{cfg.Alerts.Overrides["A"], cfg.Clusters[0].AlertOverrides["A"], forRules.Alerts.Overrides["A"]} {
			if o.Severity != want || o.Labels["severity"] != want || o.Labels["team"] != "Info" {
				t.Errorf("%s: got %+v, want the severity %s", typed, o, want)
			}
		}
	}
}

func TestValuesAsMeant(t *testing.T) {
	cfg := parse(t, "---\n---\n"+minimal("alerts:\n  labels: {a: '{{ $labels.broker }}'}\n  overrides: {A: {threshold: 010}}\n---\n"))
	if got := *cfg.Alerts.Overrides["A"].Threshold; got != 10 {
		t.Errorf("010 is %g", got)
	}
	for text, want := range map[string]Bytes{"500Gi": 500 << 30, "500 GB": 500e9, "500G": 500e9, "1.5tb": 1.5e12, "2 TiB": 2 << 40, "500": 0} {
		var got Bytes
		if err := got.UnmarshalText([]byte(text)); got != want {
			t.Errorf("%s is %d, %v", text, got, err)
		}
	}
}

// TestPasswordsAreWholeOrRefused types passwords without quotes. None may lose a part without a warning.
func TestPasswordsAreWholeOrRefused(t *testing.T) {
	letters := []rune("ab1 !&*|>%@`:,-?[]{}~=“")
	random := rand.New(rand.NewPCG(1, 0))
	for range 3000 {
		password := ""
		for range 1 + random.IntN(5) {
			password += string(letters[random.IntN(len(letters))])
		}
		cfg, err := Parse("f.yml", []byte(minimal("    kafka:\n      sasl:\n        mechanism: PLAIN\n        username: u\n        password: "+password+"\n")))
		if err == nil && len(cfg.Warnings) == 0 && string(cfg.Clusters[0].Kafka.SASL.Password) != strings.TrimSpace(password) {
			t.Errorf("%q is read as %q", password, string(cfg.Clusters[0].Kafka.SASL.Password))
		}
	}
}

func TestLimits(t *testing.T) {
	var keys strings.Builder
	for i := range maxKeys + 1 {
		fmt.Fprintf(&keys, "k%d: 1\n", i)
	}
	file := filepath.Join(t.TempDir(), "f.yml")
	for _, text := range []string{strings.Repeat("#", maxFileSize+1), "clusters:\n" + strings.Repeat("- {}\n", maxClusters+1), keys.String()} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(file); err == nil || !strings.Contains(err.Error(), "the limit of") {
			t.Errorf("%.20s: got error %v", text, err)
		}
	}
}
