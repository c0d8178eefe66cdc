package problems

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Alert is an alert on a kind of problem.
type Alert struct {
	Name      string
	Severity  string        // the label severity; "" if each problem has its own
	After     time.Duration // how long a problem lasts before the alert fires
	Component string        // the label component
	Label     string        // identifies what has the problem, besides kafka_cluster; "" if the cluster has it

	Threshold float64 // must be exceeded, or reached if AtLeast is set
	AtLeast   bool
	Unit      string // of Threshold; "" if there is none
	Value     string // what is compared with Threshold, in PromQL; "" if only evenkeel compares

	// Refuted is true, in PromQL, for an instance that does not have the problem. It is for problems
	// that only one of several instances may have.
	Refuted string
	// Expr is the whole expression of an alert that no problem causes.
	Expr string

	// The annotations. CLUSTER, SUBJECT and COUNT stand for the values of the labels and of Value, and STATUS for that of
	// the brokers.
	Summary     string
	Description string

	// neverRecurs exempts the alert from the rule for recurring problems.
	neverRecurs bool

	Disabled bool
}

// Alerts contains all alerts by name.
type Alerts map[string]Alert

// DefaultAlerts returns the alerts without overrides. The caller owns the map.
func DefaultAlerts() Alerts {
	alerts := Alerts{}
	for _, a := range alertTable {
		alerts[a.Name] = a
	}
	return alerts
}

// exceeds reports whether a value exceeds the threshold of an alert, if it has one.
func (alerts Alerts) exceeds(alert *Alert, value float64) bool {
	a := alerts[alert.Name]
	switch {
	case a.Unit == "":
		return true
	case a.AtLeast:
		return value >= a.Threshold
	default:
		return value > a.Threshold
	}
}

// mayRecur reports whether the rule for recurring problems applies to an alert.
func (alerts Alerts) mayRecur(name string) bool {
	a := alerts[name]
	return a.After > 0 && !a.Disabled && !a.neverRecurs
}

// AlertNames returns the names of all alerts, the most important first.
func AlertNames() []string {
	names := make([]string, 0, len(alertTable))
	for _, a := range alertTable {
		names = append(names, a.Name)
	}
	return names
}

// compareAlerts sorts the most severe alerts first, then the most important.
func compareAlerts(a, b cluster.AlertState) int {
	return cmp.Or(
		cmp.Compare(problemSeverity(&a), problemSeverity(&b)),
		cmp.Compare(importance(a.Name), importance(b.Name)),
	)
}

func importance(alert string) int {
	return slices.IndexFunc(alertTable, func(a Alert) bool { return a.Name == alert })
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
	return cmp.Or(severities[alertTable[importance(s.Name)].Severity], cluster.SeverityWarning)
}

// setAlerts sets the alerts of a problem whose conditions are true. The first one is active, and so
// are those that have fired: an alert only ends with its own condition.
func (p *finding) setAlerts(table Alerts, before map[AlertKey]cluster.AlertState, now time.Time) {
	p.Alerts = nil
	for _, name := range p.conditions {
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
		if name == alertLagging.Name && isPending && !p.laggingSince.IsZero() && p.laggingSince.Before(state.Start) {
			state.Start = p.laggingSince
			// The alert fires at once, but not in the past.
			if state.Start.Before(now.Add(-a.After)) {
				state.Start = now.Add(-a.After)
			}
		}
		state.Severity = cmp.Or(a.Severity, p.objectiveSeverity)
		state.Fires = state.Start.Add(a.After)
		state.Active = state.Active && !now.Before(state.Fires)
		p.Alerts = append(p.Alerts, state)
	}
	slices.SortStableFunc(p.Alerts, compareAlerts)
	if len(p.Alerts) == 0 {
		p.Severity = cluster.SeverityInfo
		return
	}
	p.Alerts[0].Active = p.Alerts[0].Active || !p.Part
	// A loss of messages does not wait for the delay of a critical lag alert.
	awaitsLagAlert := !p.Part && p.Alerts[0].Name == alertLagging.Name && now.Before(p.Alerts[0].Fires)
	if awaitsLagAlert && len(p.Alerts) > 1 && !now.Before(p.Alerts[1].Fires) {
		p.Alerts[1].Active = true
	}
	p.Alert = p.Alerts[0].Name
	p.Severity = problemSeverity(&p.Alerts[0])
}

// AlertKey identifies an alert in a cluster.
type AlertKey struct{ Name, Subject string }

// alertStates returns the alerts of problems. If several problems cause the same one, the earliest start
// and the highest severity count.
func alertStates(problems []cluster.Problem) map[AlertKey]cluster.AlertState {
	all := make(map[AlertKey]cluster.AlertState, len(problems))
	for i := range problems {
		for _, state := range problems[i].Alerts {
			key := AlertKey{state.Name, state.Subject}
			known, found := all[key]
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
	all := alertStates(problems)
	maps.DeleteFunc(all, func(_ AlertKey, state cluster.AlertState) bool { return !state.Active })
	return slices.SortedFunc(maps.Values(all), func(a, b cluster.AlertState) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Subject, b.Subject))
	})
}
