package config

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// ClusterAlerts changes the alerts of one cluster.
type ClusterAlerts struct {
	Overrides map[string]AlertOverride `yaml:"overrides"`
}

// mergeOverrides merges the overrides of a cluster over those of all clusters, key by key.
func mergeOverrides(global, own map[string]AlertOverride) map[string]AlertOverride {
	if len(own) == 0 {
		return global
	}
	all := map[string]AlertOverride{}
	maps.Copy(all, global)
	for name, o := range own {
		merged := all[name]
		merged.Enabled = cmp.Or(o.Enabled, merged.Enabled)
		merged.Severity = cmp.Or(o.Severity, merged.Severity)
		merged.For = cmp.Or(o.For, merged.For)
		merged.Threshold = cmp.Or(o.Threshold, merged.Threshold)
		labels := map[string]string{}
		maps.Copy(labels, merged.Labels)
		// The label would replace the cluster's severity.
		if o.Severity != "" {
			delete(labels, "severity")
		}
		maps.Copy(labels, o.Labels)
		merged.Labels = labels
		all[name] = merged
	}
	return all
}

// tuningKey returns the first key that changes an alert for only this cluster, or for some of its groups or topics. It
// returns "" if there is none.
func (c *Cluster) tuningKey() string {
	if len(c.Alerts.Overrides) > 0 {
		return "alerts.overrides"
	}
	if i := slices.IndexFunc(c.Groups.Objectives, func(o Objective) bool { return o.For != nil }); i >= 0 {
		return fmt.Sprintf("groups.objectives[%d].for", i)
	}
	if i := slices.IndexFunc(c.Topics.Objectives, func(o TopicObjective) bool { return o.For != nil }); i >= 0 {
		return fmt.Sprintf("topics.objectives[%d].for", i)
	}
	return ""
}
