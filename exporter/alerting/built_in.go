package alerting

import (
	"cmp"
	"maps"

	"github.com/prometheus/prometheus/promql"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/ruler"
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
