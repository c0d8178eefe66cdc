package alerting

import (
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"

	"github.com/evenkeel/evenkeel/alerts/ruler"
	"github.com/evenkeel/evenkeel/collectors"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// decisions returns the built-in alerts as series. Those that a snapshot has fired, and that still have a cause, are due.
func decisions(s *cluster.Snapshot, all []collectors.Alert) map[string]ruler.Decision {
	isDue := make(map[diagnosisKey]bool, len(s.Alerts))
	for _, a := range s.Alerts {
		if a.Inactive.IsZero() {
			isDue[newDiagnosisKey(a.Name, a.Subject, a.Test)] = true
		}
	}
	byName := map[string]ruler.Decision{}
	for _, a := range all {
		series := promql.Sample{
			Metric: labels.FromStrings(a.Labels...),
			F:      float64(a.Start.Unix()),
		}
		d := byName[a.Name]
		if isDue[diagnosisKeyOf(a.Name, series.Metric)] {
			d.Due = append(d.Due, series)
		} else {
			d.Pending = append(d.Pending, series)
		}
		byName[a.Name] = d
	}
	return byName
}

// firingIn returns a function that finds the alert of a built-in rule among those that are firing in a snapshot.
func firingIn(s *cluster.Snapshot) ruler.FiringFunc {
	firing := make(map[diagnosisKey][]*cluster.FiredAlert, len(s.Alerts))
	for i, a := range s.Alerts {
		if a.IsFiring() {
			key := newDiagnosisKey(a.Name, a.Subject, a.Test)
			firing[key] = append(firing[key], &s.Alerts[i])
		}
	}
	return func(r *ruler.Rule, alert labels.Labels) (fired, inactive time.Time) {
		// The snapshot does not know the result of a user's template.
		_, isFixed := r.Severity()
		isCustom := !isFixed && r.Labels["severity"] != ownSeverity
		for _, a := range firing[diagnosisKeyOf(r.Name, alert)] {
			if isCustom || a.Severity == alert.Get("severity") {
				return a.Fired, a.Inactive
			}
		}
		return time.Time{}, time.Time{}
	}
}
