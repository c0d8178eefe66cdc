package ruler

import (
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
)

func TestSimpleTemplatesMatchPrometheus(t *testing.T) {
	s := promql.Sample{Metric: labels.FromStrings("a", "<1>", "b_2", "{{ x }}")}
	for text, isSimple := range map[string]bool{
		"":                true,
		"text }}":         true,
		"{{ $labels.a }}": true,
		"x {{$labels.a}}{{ $labels.b_2 }}} {{ $labels.absent }}.": true,

		"{{{ $labels.a }}":             false,
		"x {{- $labels.a }}":           false,
		"{{ $labels.a | toUpper }}":    false,
		"{{ $labels.a }} {{ $value }}": false,
		`{{ "{{ $labels.a }}" }}`:      false,
	} {
		r, err := NewDecidedRule("A", map[string]string{"label": text}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := r.simple[text] != nil; got != isSimple {
			t.Errorf("%q is simple: %t", text, got)
		}
		var x expander
		if got, want := x.expandFor(t.Context(), r, text, s), x.expand(t.Context(), r.Name, text, x.data(s)); got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}
