package alerting

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/alerts/ruler"
	"github.com/evenkeel/evenkeel/exporter/state"
)

// notifications returns the firing and resolved alerts.
func (m *Manager) notifications() []ruler.Alert {
	active := m.active.Load()
	var all []ruler.Alert
	healthy := m.healthy() == nil
	for name, e := range active.evaluators {
		if name == Process && !healthy {
			continue
		}
		all = slices.Grow(all, len(e.Alerts()))
		for _, alert := range e.Alerts() {
			if alert.State != ruler.Pending {
				all = append(all, alert.Alert)
			}
		}
	}
	if len(active.orphans) == 0 {
		return all
	}
	// Another rule may have fired an alert with the same labels.
	isSent := map[string]bool{}
	for _, a := range all {
		isSent[a.Labels.String()] = true
	}
	for _, a := range active.orphans {
		if !isExpired(a) && !isSent[a.Labels.String()] {
			all = append(all, a)
		}
	}
	return all
}

func isExpired(a ruler.Alert) bool { return time.Since(a.ResolvedAt) > ruler.ResolvedRetention }

// resolveOrphans returns the saved alerts that no rule of a plan continues. Alertmanager would keep them for hours.
func (m *Manager) resolveOrphans(plan *activePlan) (orphans []ruler.Alert) {
	for _, name := range append(m.state.ClusterNames(), Process) {
		var continued ruler.Saved
		if e := plan.evaluators[name]; e != nil {
			continued = e.Save()
		}
		for _, rule := range m.state.Cluster(name).Alerts {
			if slices.ContainsFunc(continued, func(r ruler.SavedRule) bool { return r.Rule == rule.Rule }) {
				continue
			}
			for _, a := range rule.Alerts {
				if a.State == ruler.Firing {
					a.State = ruler.Resolved
					a.ResolvedAt = time.Now()
					a.Annotations = a.Annotations.Detached()
					orphans = append(orphans, a)
				}
			}
		}
		m.state.Update(name, false, func(c *state.Cluster) { c.Alerts = continued })
	}
	return orphans
}
