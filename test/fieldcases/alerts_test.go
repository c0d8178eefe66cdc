package fieldcases

import (
	"iter"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/evaluate"
	"github.com/evenkeel/evenkeel/internal/config"
)

// rules returns the built-in alerting rules.
var rules = sync.OnceValues(func() (all []*evaluate.Rule, err error) {
	files, err := alerts.ForEvaluator(config.Alerts{})
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		parsed, err := evaluate.Parse(f.Name, f.Content)
		if err != nil {
			return nil, err
		}
		all = append(all, parsed...)
	}
	return slices.DeleteFunc(all, func(r *evaluate.Rule) bool { return r.Name == "EvenkeelWatchdog" }), nil
})

// firing returns the names of the alerts that fire if the metrics stay the same for an hour.
func firing(t *testing.T, families map[string]*dto.MetricFamily) []string {
	t.Helper()
	parsed, err := rules()
	if err != nil {
		t.Fatal(err)
	}
	e := evaluate.New(evaluate.Options{
		Rules:          parsed,
		MaxGap:         time.Hour,
		IsReachability: func(string) bool { return true },
		Logger:         slog.New(slog.DiscardHandler),
	})
	started := time.Now()
	for passed := time.Duration(0); passed <= time.Hour; passed += 5 * time.Minute {
		e.Observe(t.Context(), evaluate.Poll{At: started.Add(passed), Samples: samplesOf(families, passed)})
	}
	names := map[string]bool{}
	for _, a := range e.Alerts() {
		if a.State == evaluate.Firing {
			names[a.Labels.Get("alertname")] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// samplesOf yields the samples as they are after some time, in which evenkeel went on polling.
func samplesOf(families map[string]*dto.MetricFamily, passed time.Duration) iter.Seq[evaluate.Sample] {
	return func(yield func(evaluate.Sample) bool) {
		for name, family := range families {
			for _, m := range family.GetMetric() {
				s := evaluate.Sample{Metric: name, Value: valueOf(m)}
				if strings.HasPrefix(name, "evenkeel_") && strings.HasSuffix(name, "_timestamp_seconds") {
					s.Value += passed.Seconds()
				}
				for _, l := range m.GetLabel() {
					s.Names = append(s.Names, l.GetName())
					s.Values = append(s.Values, l.GetValue())
				}
				if !yield(s) {
					return
				}
			}
		}
	}
}

func valueOf(m *dto.Metric) float64 {
	return m.GetGauge().GetValue() + m.GetCounter().GetValue() + m.GetUntyped().GetValue()
}
