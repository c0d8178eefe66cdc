package lives

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// promise is a decision that says when an alert will fire.
type promise struct {
	cluster.Decision
	// polled is the start of the poll that has made it.
	polled time.Time
	// conditions are the alerts whose criteria the problem met.
	conditions []string
}

// checkDecisions checks what the problems of the last poll say about their alerts.
func (l *life) checkDecisions(said report) {
	s := l.lastSnapshot()
	if s == nil {
		return
	}
	l.checkPromises(s, said)
	for i := range s.Problems {
		p := &s.Problems[i]
		l.checkCover(p, s, said)
		l.notePromise(p, s, said)
	}
}

// checkCover checks that "covered by" names an alert that is pending or firing.
func (l *life) checkCover(p *cluster.Problem, s *cluster.Snapshot, said report) {
	cover := p.Decision.Alert
	if p.Decision.Rule != cluster.RuleCovered {
		return
	}
	// The state file does not name the larger problem of a part, so that is unknown until a poll can check it.
	if cover == "" && !p.Observed {
		return
	}
	l.explained[`the decision "covered by"`] = true
	for i := range s.Problems {
		if slices.ContainsFunc(s.Problems[i].ActiveAlerts(), func(a cluster.AlertState) bool { return a.Name == cover }) {
			return
		}
	}
	if !slices.ContainsFunc(said.alerts(), func(alert string) bool { return alertName(alert) == cover }) {
		l.violate("covered by an absent alert", "%q is covered by %q, but %s", p.Summary(), cover, said)
	}
}

// notePromise keeps the first "fires in" of a problem since the last change. It leaves out forecasts.
func (l *life) notePromise(p *cluster.Problem, s *cluster.Snapshot, said report) {
	d := p.Decision
	if d.Rule.IsQuiet() || d.Rule == cluster.RuleCovered || d.Rule == cluster.RuleExpected || !s.Finished.Before(d.Time) {
		return
	}
	if _, isKnown := l.alerts.promises[p.Key]; isKnown {
		return
	}
	// An alert that is firing for another reason shows nothing about this promise.
	if _, fires := said.firedAt(d.Alert, p); !fires {
		l.alerts.promises[p.Key] = promise{Decision: d, polled: s.Started, conditions: conditionsOf(p)}
	}
}

// checkPromises checks the promises that no change has made void.
func (l *life) checkPromises(s *cluster.Snapshot, said report) {
	open := map[cluster.ProblemKey]promise{}
	for i := range s.Problems {
		p := &s.Problems[i]
		made, isKnown := l.alerts.promises[p.Key]
		if !isKnown || !made.polled.After(l.lastChange()) || made.hasReceded(p) {
			continue
		}
		isSettled := l.checkPromise(made, p, said)
		if !isSettled {
			open[p.Key] = made
		}
	}
	l.alerts.promises = open
}

// checkPromise checks that an alert fires at about the time that its decision has named.
func (l *life) checkPromise(made promise, p *cluster.Problem, said report) (isSettled bool) {
	// An alert fires with the first poll after its time, and the rules are evaluated a little later.
	margin := l.settings.interval + time.Minute
	if fired, fires := said.firedAt(made.Alert, p); fires {
		l.explained[`the decision "fires in"`] = true
		if made.Time.Sub(fired) > margin && !made.OrEarlier {
			l.violate("early "+made.Alert, "%q should fire %s later, but %s", p.Summary(), made.Time.Sub(fired), said)
		}
		return true
	}
	// A problem that has grown worse with time may get another alert instead, after the delay of that.
	if worse := p.Decision.Alert; worse != made.Alert {
		if _, fires := said.firedAt(worse, p); fires {
			return true
		}
		margin += l.truth.longestDelay(worse)
	}
	if time.Since(made.Time) > margin {
		l.violate("late "+made.Alert, "%q should have fired %s ago, but %s", p.Summary(), time.Since(made.Time), said)
	}
	return false
}

// lastChange returns when a step, an election or the cluster itself last changed anything that a decision depends on.
func (l *life) lastChange() time.Time {
	changes := []time.Time{l.texts.disturbed, l.truth.restarted, l.ElectionRequested, l.truth.defects.changed}
	return slices.MaxFunc(changes, time.Time.Compare)
}

// firedAt returns since when an alert is firing, either for the whole cluster or for a subject.
func (r report) firedAt(name string, p *cluster.Problem) (at time.Time, fires bool) {
	for _, a := range r.all {
		if a.Labels.Get("alertname") == name && isAlertOf(p, name, a.Labels.Get(defaultAlerts[name].Label)) {
			return *a.FiredAt, true
		}
	}
	return time.Time{}, false
}

// isAlertOf reports whether the alert with this name and subject is for a problem. Unrelated problems can each have
// their own KafkaNewFailure.
func isAlertOf(p *cluster.Problem, name, subject string) bool {
	if name == newFailure {
		return slices.ContainsFunc(p.Alerts, func(a cluster.AlertState) bool { return a.Name == name && a.Subject == subject })
	}
	return defaultAlerts[name].Label == "" || subject == p.Subject
}

// hasReceded reports whether a problem has lost a condition since, for example because a group has caught up.
func (made promise) hasReceded(p *cluster.Problem) bool {
	return slices.ContainsFunc(made.conditions, func(name string) bool { return !slices.Contains(conditionsOf(p), name) })
}

// conditionsOf returns the alerts whose criteria a problem meets, even if others cover them.
func conditionsOf(p *cluster.Problem) (names []string) {
	for _, a := range p.Alerts {
		if a.Name != newFailure {
			names = append(names, a.Name)
		}
	}
	return names
}
