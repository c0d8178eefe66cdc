package ruler

import (
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/prometheus/prometheus/model/labels"
)

// Annotator may change the annotations of an alert after their templates were expanded. It is called whenever they are
// read, from any goroutine.
type Annotator func(r *Rule, alert labels.Labels, annotations *labels.Builder)

// Annotations are the annotations of an alert. They are rendered on demand, because the texts of thousands of alerts take
// much memory, and most polls neither send nor save them.
type Annotations struct {
	expanded labels.Labels
	// annotate is nil if expanded is complete.
	annotate Annotator
	rule     *Rule
	alert    labels.Labels
}

// FixedAnnotations returns annotations that need no rendering.
func FixedAnnotations(all labels.Labels) Annotations { return Annotations{expanded: all} }

func (a Annotations) render() *labels.Builder {
	builder := labels.NewBuilder(a.expanded)
	if a.annotate != nil {
		a.annotate(a.rule, a.alert, builder)
	}
	return builder
}

// Labels renders the annotations.
func (a Annotations) Labels() labels.Labels { return a.render().Labels() }

// Map renders the annotations without copying their texts.
func (a Annotations) Map() map[string]string {
	texts := map[string]string{}
	a.render().Range(func(l labels.Label) { texts[l.Name] = l.Value })
	return texts
}

// Detached returns annotations that no longer keep the problems of their poll in memory.
func (a Annotations) Detached() Annotations {
	if a.annotate == nil {
		return a
	}
	return FixedAnnotations(a.Labels())
}

// MarshalJSONTo implements [json.MarshalerTo].
func (a Annotations) MarshalJSONTo(out *jsontext.Encoder) error {
	return json.MarshalEncode(out, a.Map())
}

// UnmarshalJSON implements [json.Unmarshaler].
func (a *Annotations) UnmarshalJSON(data []byte) error {
	*a = Annotations{}
	return a.expanded.UnmarshalJSON(data)
}
