package alerting

import (
	"iter"
	"slices"

	dto "github.com/prometheus/client_model/go"

	"github.com/evenkeel/evenkeel/alerts/evaluate"
	"github.com/evenkeel/evenkeel/internal/metrics"
)

// pollSamples yields the samples of a poll and then the others. The label slices of a
// sample are reused for the next one.
func pollSamples(cluster string, polled []metrics.Sample, others []evaluate.Sample) iter.Seq[evaluate.Sample] {
	return func(yield func(evaluate.Sample) bool) {
		var family *metrics.Family
		var names, values []string
		for i := range polled {
			s := &polled[i]
			if s.Family != family {
				family = s.Family
				names = append(append(names[:0], metrics.ClusterLabel), family.Labels...)
			}
			values = append(append(values[:0], cluster), s.Labels...)
			if !yield(evaluate.Sample{Metric: family.Name, Names: names, Values: values, Value: s.Value}) {
				return
			}
		}
		for _, s := range others {
			if !yield(s) {
				return
			}
		}
	}
}

// gather returns evenkeel's own samples about a cluster, and those about the process. Histograms
// and summaries are omitted. It returns none if no rule needs them, since it reads those of all clusters.
func (m *Manager) gather(active *activePlan, cluster string) []evaluate.Sample {
	if !active.gathers {
		return nil
	}
	families, err := m.process.Gather()
	if err != nil {
		m.log.Error("Failed to gather evenkeel's own metrics for alerting rules", "err", err)
	}
	var all []evaluate.Sample
	for _, f := range families {
		for _, metric := range f.Metric {
			v, ok := sampleValue(metric)
			s := evaluate.Sample{Metric: f.GetName(), Value: v}
			for _, l := range metric.Label {
				s.Names = append(s.Names, l.GetName())
				s.Values = append(s.Values, l.GetValue())
			}
			i := slices.Index(s.Names, metrics.ClusterLabel)
			if ok && (i < 0 || s.Values[i] == cluster) {
				all = append(all, s)
			}
		}
	}
	return all
}

func sampleValue(m *dto.Metric) (float64, bool) {
	switch {
	case m.Gauge != nil:
		return m.Gauge.GetValue(), true
	case m.Counter != nil:
		return m.Counter.GetValue(), true
	case m.Untyped != nil:
		return m.Untyped.GetValue(), true
	}
	return 0, false
}
