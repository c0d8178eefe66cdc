package ruler

import (
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
)

func TestAnnotationsAreRenderedOnDemand(t *testing.T) {
	w := newEvaluatorTest(t, "  - {alert: A, expr: m > 0, annotations: {summary: 'value {{ $value }}'}}\n")
	renderings := map[string]int{}
	observe := func(value float64, reason string) {
		w.at = w.at.Add(every)
		w.e.Observe(t.Context(), Poll{
			At:      w.at,
			Samples: slices.Values([]Sample{{Metric: "m", Value: value}}),
			Annotate: func(_ *Rule, _ labels.Labels, annotations *labels.Builder) {
				renderings[reason]++
				annotations.Set("reason", reason)
			},
		})
	}
	want := map[string]string{"summary": "value 2", "reason": "second"}
	check := func(what string, e *Evaluator) {
		t.Helper()
		if got := e.Alerts()[0].Annotations.Map(); !maps.Equal(got, want) {
			t.Errorf("the %s alert has the annotations %v, want %v", what, got, want)
		}
	}

	observe(1, "first")
	observe(2, "second")
	if len(renderings) > 0 {
		t.Errorf("rendered annotations that nobody has read: %v", renderings)
	}
	check("firing", w.e)

	data, err := json.Marshal(w.e.Save())
	if err != nil {
		t.Fatal(err)
	}
	var saved Saved
	if err := json.Unmarshal(data, &saved); err != nil {
		t.Fatal(err)
	}
	restored := New(w.e.opts)
	restored.Restore(saved, w.at)
	check("restored", restored)

	observe(0, "third")
	w.want("A=resolved")
	clear(renderings)
	check("resolved", w.e)
	if len(renderings) > 0 {
		t.Errorf("the resolved alert still refers to an earlier poll: %v", renderings)
	}
}
