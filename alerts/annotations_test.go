package alerts_test

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/template"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/evaluate"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems"
)

// expand returns the annotations of an alert, and how many queries they took. As in vmalert 1.79, a missing label is
// nil.
func expand(t *testing.T, r *rulefmt.Rule, labels map[string]string) (annotations map[string]string, queries int) {
	t.Helper()
	query := func(_ context.Context, q string, _ time.Time) (promql.Vector, error) {
		queries++
		_, err := parser.NewParser(parser.Options{}).ParseExpr(q)
		return nil, err
	}
	data := template.AlertTemplateData(labels, nil, "", promql.Sample{})
	options := []string{"missingkey=default"}
	annotations = map[string]string{}
	for name, text := range r.Annotations {
		expanded, err := template.NewTemplateExpander(t.Context(), config.TemplateVariables+text, name, data, 0, query, &url.URL{}, options).Expand()
		if err != nil {
			t.Errorf("%s: %v", r.Alert, err)
		}
		annotations[name] = expanded
	}
	return annotations, queries
}

func TestMissingLabels(t *testing.T) {
	for name, r := range rules(t, config.Alerts{ClusterLabels: []string{"env"}}) {
		annotations, _ := expand(t, &r, map[string]string{"alertname": name, "kafka_cluster": "c"})
		if got := annotations["runbook_url"]; got != alerts.RunbookURL(name) {
			t.Errorf("%s: runbook %s", name, got)
		}
	}
}

func TestLineBreaksInGroupNames(t *testing.T) {
	for _, r := range rules(t, config.Alerts{}) {
		annotations, _ := expand(t, &r, map[string]string{"kafka_cluster": "c", "consumergroup": "a\r\n\u0085\u2028Resolved: b"})
		for name, text := range annotations {
			if strings.ContainsAny(text, "\r\n\u0085\u2028") {
				t.Errorf("%s: %s is %q", r.Alert, name, text)
			}
		}
	}
}

// TestQueriesOfLateGroup allows a query for each text of the diagnosis, one for its time, and one for the description.
func TestQueriesOfLateGroup(t *testing.T) {
	r := rules(t, config.Alerts{})["KafkaConsumerGroupLagging"]
	_, queries := expand(t, &r, map[string]string{"kafka_cluster": "c", "consumergroup": "g"})
	if limit := len(problems.DiagnosisNames) + 2; queries > limit {
		t.Errorf("%d queries, want at most %d", queries, limit)
	}
}

// TestSharedDiagnoses checks that no file repeats a lookup, and that the evaluator can read the aliases.
func TestSharedDiagnoses(t *testing.T) {
	joined, err := alerts.Joined()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range append(alerts.Files(), alerts.File{Name: "joined", Content: joined}) {
		text := string(f.Content)
		for line := range strings.Lines(text) {
			if strings.Contains(line, "kafka_problem_diagnosis") && strings.Count(text, line) > 1 {
				t.Fatalf("%s repeats %s", f.Name, line)
			}
		}
		parsed, err := evaluate.Parse(f.Name, f.Content)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range parsed {
			if r.Annotations["runbook_url"] == "" {
				t.Errorf("%s: %s has only %v", f.Name, r.Name, r.Annotations)
			}
			// The evaluator keeps only the metrics that it finds in the rules.
			if !slices.Contains(r.Reads(), "evenkeel_cluster_known") {
				t.Errorf("%s: %s reads only %v", f.Name, r.Name, r.Reads())
			}
		}
	}
}
