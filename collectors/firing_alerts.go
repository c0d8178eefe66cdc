package collectors

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/metrics"
)

// alertLabels are the problemLabels without fallback_for, which is the last one.
var alertLabels = problemLabels[:len(problemLabels)-1]

// firingAlerts yields the alerts whose delay has passed, with the values of the alertLabels.
func (v *view) firingAlerts(yield func(cluster.AlertState, []string) bool) {
	for state, series := range v.activeAlerts {
		isFallback := series.labels[len(alertLabels)] != ""
		if isFallback || v.Finished.Before(state.Fires) {
			continue
		}
		if !yield(state, series.labels[:len(alertLabels)]) {
			return
		}
	}
}

func writeSummaries(v *view, w *metrics.Writer) {
	for state, labels := range v.firingAlerts {
		// Anybody can name a group, and a line break in the name would add a line to the notification.
		summary := strings.NewReplacer("CLUSTER", v.Cluster, "SUBJECT", cluster.Printable(state.Subject)).Replace(builtInAlerts[state.Name].Summary)
		if addresses := v.exposition.cfg.Addresses(); v.Cluster == config.DefaultClusterName && len(addresses) > 0 {
			summary += " (at " + addresses[0] + ")"
		}
		w.Int(1, append(labels, summary)...)
	}
}

func countFiring(v *view) (n float64, known bool) {
	for range v.firingAlerts {
		n++
	}
	return n, true
}

func writeFiring(v *view, w *metrics.Writer) {
	cfg := config.Alerts{Labels: v.exposition.cfg.AlertLabels, Overrides: v.exposition.cfg.AlertOverrides}
	var a alert.Alert
	var custom map[string]string
	for state, labels := range v.firingAlerts {
		// The alerts are sorted by name.
		if a.Name != state.Name {
			a = builtInAlerts[state.Name]
			custom = alerts.MetricLabels(cfg, a.Name)
			w.AddLabels(custom)
		}
		severity := cmp.Or(custom["severity"], state.Severity)
		// Only Prometheus can expand a template.
		if strings.Contains(severity, "{{") {
			severity = cmp.Or(a.Severity, "warning")
		}
		labels[slices.Index(alertLabels, "severity")] = severity
		owner := cmp.Or(custom["owner"], v.ownerOf(&a, state.Subject))
		w.Int(state.Start.Unix(), append(labels, cmp.Or(custom["component"], a.Component), owner)...)
	}
}

func (v *view) ownerOf(a *alert.Alert, subject string) string {
	switch a.Label {
	case "consumergroup":
		return v.Owners.Groups[subject]
	case "topic":
		return v.Owners.Topics[subject]
	default:
		return ""
	}
}
