package config

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"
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

// firstTuningKey returns the value for [Alerts.TuningKey], however invalid the rest of the clusters is.
func firstTuningKey(root *yaml.Node) string {
	type section struct{ Objectives []struct{ For any } }
	var file struct {
		Clusters []struct {
			Alerts struct{ Overrides map[string]any }
			Groups section
			Topics section
		}
	}
	// The decoder goes on after a value of the wrong type.
	_ = root.Decode(&file)
	hasDelay := func(o struct{ For any }) bool { return o.For != nil }
	for i, c := range file.Clusters {
		if len(c.Alerts.Overrides) > 0 {
			return fmt.Sprintf("clusters[%d].alerts.overrides", i)
		}
		if j := slices.IndexFunc(c.Groups.Objectives, hasDelay); j >= 0 {
			return fmt.Sprintf("clusters[%d].groups.objectives[%d].for", i, j)
		}
		if j := slices.IndexFunc(c.Topics.Objectives, hasDelay); j >= 0 {
			return fmt.Sprintf("clusters[%d].topics.objectives[%d].for", i, j)
		}
	}
	return ""
}
