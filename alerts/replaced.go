package alerts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/evenkeel/evenkeel/internal/config"
)

// Replaced contains the alerts of earlier releases, with the one that replaced each.
var Replaced = map[string]string{
	"KafkaConsumerGroupStalled":        "KafkaConsumerGroupLagging",
	"KafkaConsumerGroupWithoutMembers": "KafkaConsumerGroupLagging",
	"KafkaTransactionHanging":          "KafkaConsumerGroupLagging",
}

// CurrentName returns the name of the alert that replaced an alert, or the same name if none did.
func CurrentName(alert string) string {
	return cmp.Or(Replaced[alert], alert)
}

// Warnings returns a warning for each override of a replaced alert or a former threshold.
func Warnings(cfg config.Alerts) []error {
	var warnings []error
	if cfg.Overrides[absent].Threshold != nil {
		warnings = append(warnings, fmt.Errorf("alerts.overrides.%s.threshold: has no effect any more; use for", absent))
	}
	for _, name := range slices.Sorted(maps.Keys(cfg.Overrides)) {
		successor, ok := Replaced[name]
		if !ok {
			continue
		}
		warnings = append(warnings, fmt.Errorf("alerts.overrides.%s: replaced by %s; only severity, labels and annotations still apply", name, successor))
	}
	return warnings
}

// currentOverrides returns the overrides without those of replaced alerts. Their severity, labels and annotations apply
// to the successor, unless it has an override of its own. The rest would disable or delay an alert that
// covers more than the old one.
func currentOverrides(overrides map[string]config.AlertOverride) map[string]config.AlertOverride {
	current := map[string]config.AlertOverride{}
	for _, name := range slices.Sorted(maps.Keys(overrides)) {
		successor, ok := Replaced[name]
		if !ok {
			current[name] = overrides[name]
			continue
		}
		if _, ok := overrides[successor]; ok {
			continue
		}
		current[successor] = inherit(current[successor], overrides[name])
	}
	return current
}

// inherit adds the severity, labels and annotations of a replaced alert that the override does not have yet. Who muted the
// old alert must still hear of late groups.
func inherit(o, old config.AlertOverride) config.AlertOverride {
	if old.Severity != "info" && old.Severity != "none" {
		o.Severity = cmp.Or(o.Severity, old.Severity)
	}
	o.Labels = merge(old.Labels, o.Labels)
	o.Annotations = merge(old.Annotations, o.Annotations)
	return o
}
