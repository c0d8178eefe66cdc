package test

import (
	"bytes"
	"log/slog"
	"net/url"
	"testing"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/evaluate"
	"github.com/evenkeel/evenkeel/alerts/notify"
	"github.com/evenkeel/evenkeel/collectors"
	"github.com/evenkeel/evenkeel/exporter"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/elections"
	"github.com/evenkeel/evenkeel/exporter/report"
	"github.com/evenkeel/evenkeel/exporter/snapshottest"
	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/exporter/watch"
)

// Each test in this file is a program that another module could have written against a release. So the file must not
// import an internal package.

func TestProgramFor486c67c(t *testing.T) {
	joined, err := alerts.Joined()
	if err != nil || !bytes.Contains(joined, []byte("EvenkeelAbsent")) || len(alerts.Files()) < 5 {
		t.Errorf("got %s, %v", joined, err)
	}
	if len(collectors.All()[0].Sources) == 0 {
		t.Error("the first collector has no source")
	}
	_ = collectors.ErrNotWritten
}

func TestProgramFor11bad41(t *testing.T) {
	var rules []*evaluate.Rule
	for _, file := range alerts.Evaluable() {
		parsed, err := evaluate.Parse(file.Name, file.Content)
		if err != nil {
			t.Fatal(err)
		}
		rules = append(rules, parsed...)
	}
	if got := evaluate.New(evaluate.Options{Rules: rules}).Rules(); len(got) < 20 {
		t.Errorf("got %d rules", len(got))
	}
	_ = []any{
		exporter.Limits{Open: 1}, api.Group{BetweenRuns: true}, collectors.Collector{}.OptionalSources,
		elections.ProcessName(), snapshottest.AllTopics("t"), watch.NewEncoder(),
	}
}

func TestProgramFor05245d8(t *testing.T) {
	file, err := state.Read("../internal/cli/testdata/releases/05245d8/state.json", slog.New(slog.DiscardHandler))
	if err != nil || len(file.Cluster("prod").Brokers) != 2 {
		t.Errorf("got %+v, %v", file, err)
	}
	_ = []any{
		notify.Options{Alerts: func() []evaluate.Alert { return nil }}, evaluate.Environment{ExternalURL: url.URL{}},
		evaluate.Rule{Metrics: []string{"m"}}, report.ElectOptions{} == report.ElectOptions{Yes: true},
	}
}
