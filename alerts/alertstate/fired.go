package alertstate

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// KeepFiring is how long an alert keeps firing without a cause.
const KeepFiring = 5 * time.Minute

// Fired contains the alerts of problems, risks and tests after one poll. It is immutable.
type Fired struct {
	// At is the end of the poll, or zero before the first.
	At time.Time `json:"at"`
	// Alerts contains the firing alerts and those that have resolved in the poll, the oldest first.
	Alerts []cluster.FiredAlert `json:"alerts,omitempty"`
}

// firedKey contains the labels that make an alert another one in Alertmanager.
type firedKey struct{ name, subject, severity, test string }

// Next returns the alerts after the next poll, given the alerts that are pending or due in it. WasStopped is true if
// evenkeel has not been polling in between.
func (f Fired) Next(s *cluster.Snapshot, active []cluster.AlertState, wasStopped bool) Fired {
	causes := make(map[firedKey]*cluster.AlertState, len(active))
	for i, state := range active {
		causes[firedKey{state.Name, state.Subject, state.Severity, state.TestID()}] = &active[i]
	}
	next := Fired{At: s.Finished}
	next.Alerts = slices.Grow(next.Alerts, len(f.Alerts))
	for _, a := range f.Alerts {
		if !a.IsFiring() {
			continue
		}
		key := firedKey{a.Name, a.Subject, a.Severity, a.Test}
		a = f.follow(a, causes[key], s, wasStopped)
		if a.IsFiring() {
			delete(causes, key)
		}
		next.Alerts = append(next.Alerts, a)
	}
	for key, state := range causes {
		if s.Finished.Before(state.Fires) {
			continue
		}
		a := cluster.FiredAlert{Name: key.name, Subject: key.subject, Severity: key.severity, Test: key.test, Fired: s.Finished, IsNew: true}
		// The alert may have fired in an earlier release, which has not saved when.
		if f.At.IsZero() {
			a.Fired = state.Fires
		}
		next.Alerts = append(next.Alerts, a)
	}
	slices.SortFunc(next.Alerts, compareFired)
	return next
}

// follow returns a firing alert after the next poll. The cause is nil unless the alert is pending or due in that poll.
func (f Fired) follow(a cluster.FiredAlert, cause *cluster.AlertState, s *cluster.Snapshot, wasStopped bool) cluster.FiredAlert {
	now := s.Finished
	a.IsNew = false
	isEndUnseen := wasStopped && a.Inactive.IsZero() && cause == nil
	switch {
	case wasStopped && isOverdue(a, now):
		// The alert has resolved during the stop. If it has a cause again, that is another alert.
	case keepsActive(cause, a, s):
		a.Inactive = time.Time{}
	case isEndUnseen:
		// Nothing has kept the alert firing during the stop.
		a.Inactive = f.At
	case a.Inactive.IsZero(), a.Inactive.After(now):
		// The cause has just ended, or the clock was set back.
		a.Inactive = now
	}
	if !isOverdue(a, now) {
		return a
	}
	a.Resolved = a.Inactive.Add(KeepFiring)
	if isEndUnseen {
		a.Resolved = now
		a.ResolvedAfter = f.At
	}
	return a
}

func isOverdue(a cluster.FiredAlert, now time.Time) bool {
	return !a.Inactive.IsZero() && now.Sub(a.Inactive) >= KeepFiring
}

// keepsActive reports whether a pending or due alert is the cause of one that is firing.
func keepsActive(cause *cluster.AlertState, a cluster.FiredAlert, s *cluster.Snapshot) bool {
	if cause == nil {
		return false
	}
	// The delay may only be running again because evenkeel has lost track of the problem.
	if a.Fired.Before(s.TrackedSince) {
		return true
	}
	return !s.Finished.Before(cause.Fires)
}

func compareFired(a, b cluster.FiredAlert) int {
	return cmp.Or(
		a.Fired.Compare(b.Fired),
		cmp.Compare(a.Name, b.Name),
		cmp.Compare(a.Subject, b.Subject),
		cmp.Compare(a.Severity, b.Severity),
		cmp.Compare(a.Test, b.Test),
	)
}
