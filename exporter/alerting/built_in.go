package alerting

import (
	"cmp"
	"maps"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/ruler"
	"github.com/evenkeel/evenkeel/collectors"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

// builtInRules returns a rule for each enabled alert that evenkeel decides, and separately the one for EvenkeelWatchdog.
// There are none if alerts.rule_files replaces them.
func builtInRules(cfg config.Alerts) (clusterRules, processRules []*ruler.Rule, err error) {
	table, err := alerts.Table(cfg.Overrides)
	if err != nil || len(cfg.RuleFiles) > 0 {
		return nil, nil, err
	}
	if err := alerts.CheckOverrides(cfg, alert.Names()); err != nil {
		return nil, nil, err
	}
	for _, name := range alert.Names() {
		a := table[name]
		// evenkeel cannot detect its own absence.
		if a.Disabled || name == alert.Absent.Name {
			continue
		}
		r, err := ruler.NewDecidedRule(name, ruleLabels(&a, cfg), alerts.CustomAnnotations(cfg, name))
		if err != nil {
			return nil, nil, err
		}
		if name == alert.Watchdog.Name {
			r.For = a.After
			processRules = append(processRules, r)
		} else {
			clusterRules = append(clusterRules, r)
		}
	}
	return clusterRules, processRules, nil
}

// ownSeverity is the severity label of a rule whose alerts each have their own.
const ownSeverity = "{{ $labels.severity }}"

// ruleLabels must not change between releases. The state file finds a firing alert by the name and labels of its rule,
// so the alert would notify again.
func ruleLabels(a *alert.Alert, cfg config.Alerts) map[string]string {
	labels := map[string]string{}
	maps.Copy(labels, cfg.Labels)
	labels["component"] = a.Component
	labels["severity"] = cmp.Or(a.Severity, ownSeverity)
	maps.Copy(labels, cfg.Overrides[a.Name].Labels)
	return labels
}

// processDecisions contains EvenkeelWatchdog, which is always due.
var processDecisions = map[string]ruler.Decision{alert.Watchdog.Name: {Due: promql.Vector{{F: 1}}}}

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
