package lifecycle

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// compareAlerts sorts the most severe alerts first, then the most important.
func compareAlerts(a, b cluster.AlertState) int {
	return cmp.Or(
		cmp.Compare(problemSeverity(&a), problemSeverity(&b)),
		cmp.Compare(alert.Importance(a.Name), alert.Importance(b.Name)),
	)
}

var severities = map[string]cluster.Severity{
	"critical": cluster.SeverityCritical,
	"warning":  cluster.SeverityWarning,
	"info":     cluster.SeverityInfo,
	"none":     cluster.SeverityInfo,
}

// problemSeverity returns the severity of a problem with this alert. If the user has given the alert a
// severity of another name, that is the default one.
func problemSeverity(s *cluster.AlertState) cluster.Severity {
	if severity, ok := severities[strings.ToLower(s.Severity)]; ok {
		return severity
	}
	return cmp.Or(severities[alert.DefaultSeverity(s.Name)], cluster.SeverityWarning)
}

var builtIn = alert.Defaults()

// MayReplace is false if overrides have made the alert of a cause too slow or too mild to replace that of an effect.
func MayReplace(table alert.Table, cause, effect cluster.AlertState) bool {
	if table[cause.Name].After > max(builtIn[cause.Name].After, table[effect.Name].After) {
		return false
	}
	isBuiltIn := cause.Severity == builtIn[cause.Name].Severity && effect.Severity == builtIn[effect.Name].Severity
	return isBuiltIn || problemSeverity(&cause) <= problemSeverity(&effect)
}

// maxPostponement is how much later an alert may fire than the pending one that it replaces. It is not a multiple of the
// usual poll intervals, so that instances agree.
const maxPostponement = 80 * time.Second

// setAlerts sets the alerts of a problem whose conditions are true. The first one is active. Others stay active if they
// have fired, because an alert only ends with its own condition, or if they will fire well before the first.
func (p *Finding) setAlerts(table alert.Table, before map[AlertKey]cluster.AlertState, now time.Time) {
	p.Alerts = nil
	for _, name := range p.Conditions {
		a := table[name]
		key := AlertKey{Name: name}
		if a.Label != "" {
			key.Subject = p.Subject
		}
		state, known := before[key]
		if !known || state.Start.After(now) { // the clock may have been wrong
			state = cluster.AlertState{Name: name, Subject: key.Subject, Start: now}
		}
		isPending := now.Before(state.Start.Add(a.After))
		if name == alert.Lagging.Name && isPending && !p.LaggingSince.IsZero() && p.LaggingSince.Before(state.Start) {
			state.Start = p.LaggingSince
			// The alert fires at once, but not in the past.
			if state.Start.Before(now.Add(-a.After)) {
				state.Start = now.Add(-a.After)
			}
		}
		if name == p.Alert && isPending && !p.DelayStart.IsZero() {
			state.Start = p.DelayStart
		}
		state.Severity = cmp.Or(a.Severity, p.ObjectiveSeverity)
		state.Fires = state.Start.Add(a.After)
		p.Alerts = append(p.Alerts, state)
	}
	slices.SortStableFunc(p.Alerts, compareAlerts)
	if len(p.Alerts) == 0 {
		p.Severity = cluster.SeverityInfo
		return
	}
	for i := range p.Alerts {
		state := &p.Alerts[i]
		isDueSooner := p.Alerts[0].Fires.Sub(state.Fires) > maxPostponement
		state.Active = state.Active && (isDueSooner || !now.Before(state.Fires))
	}
	p.Alerts[0].Active = p.Alerts[0].Active || !p.Part
	// A loss of messages does not wait for the delay of a critical lag alert.
	awaitsLagAlert := !p.Part && p.Alerts[0].Name == alert.Lagging.Name && now.Before(p.Alerts[0].Fires)
	if awaitsLagAlert && len(p.Alerts) > 1 && !now.Before(p.Alerts[1].Fires) {
		p.Alerts[1].Active = true
	}
	p.Alert = p.Alerts[0].Name
	p.Severity = problemSeverity(&p.Alerts[0])
}

// AlertKey identifies an alert in a cluster.
type AlertKey struct {
	Name    string `json:"name"`
	Subject string `json:"subject,omitempty"`
}

func keyOf(state cluster.AlertState) AlertKey { return AlertKey{state.Name, state.Subject} }

func compareKeys(a, b AlertKey) int {
	return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Subject, b.Subject))
}

// AlertStates returns the alerts of problems. If several problems cause the same one, the earliest start
// and the highest severity count.
func AlertStates(problems []cluster.Problem) map[AlertKey]cluster.AlertState {
	all := make(map[AlertKey]cluster.AlertState, len(problems))
	for i := range problems {
		for _, state := range problems[i].Alerts {
			key := keyOf(state)
			known, found := all[key]
			// The alert for a later failure has its own delay, even if the condition is older.
			if known.Later != nil && !state.Active {
				continue
			}
			if state.Later != nil && !known.Active {
				found = false
			}
			if found && known.Start.Before(state.Start) {
				state.Start = known.Start
				state.Fires = known.Fires
			}
			if found && problemSeverity(&known) < problemSeverity(&state) {
				state.Severity = known.Severity
			}
			state.Active = state.Active || known.Active
			all[key] = state
		}
	}
	return all
}

// ActiveAlerts returns the alerts that problems cause, sorted by name and subject.
func ActiveAlerts(problems []cluster.Problem) []cluster.AlertState {
	all := AlertStates(problems)
	maps.DeleteFunc(all, func(_ AlertKey, state cluster.AlertState) bool { return !state.Active })
	return slices.SortedFunc(maps.Values(all), func(a, b cluster.AlertState) int { return compareKeys(keyOf(a), keyOf(b)) })
}
