package nodes

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// followMaintenance notes which maintenance covers the last restart of a node, and marks that maintenance if it has ended.
func (o observation) followMaintenance(s *cluster.Snapshot, isNewRestart bool) {
	now := s.Finished
	a := cluster.AnnouncementOf(s, o.name)
	// A maintenance that an earlier restart has ended must not cover another one.
	isOpen := cluster.InMaintenance(s, o.name) && !o.hasCompleted(a)
	r := o.ongoing()
	// Silence alone does not prove that the work was done.
	isUnproven := o.start != nil && o.start.isUncertain && o.isInSync
	if isNewRestart || isUnproven {
		r = &o.restarts[len(o.restarts)-1]
	}
	switch {
	case r == nil:
	case !isOpen, isUnproven:
		leaveMaintenance(r, now)
	case !r.Announced.IsZero():
		// The maintenance may have been extended or shortened.
		r.Deadline = a.Until
	case r.Started.IsZero(), o.hasStartedSince(s, a.Since):
		r.Announced = a.Since
		r.Deadline = a.Until
	}
	if a == nil {
		return
	}
	// A broker that has only just registered may not have been listening yet when it was probed.
	isBack := o.isRunning || o.start != nil
	hasExpired := isBack && !now.Before(a.Until)
	a.HasEnded = hasExpired || o.hasCompleted(a)
}

// hasStartedSince is false for a node that was already back when its maintenance was announced. That maintenance is for
// the next restart.
func (r *record) hasStartedSince(s *cluster.Snapshot, announced time.Time) bool {
	_, hasKeptRunning := runningBefore(s, r.name, r.started, announced)
	return r.started.After(announced) && !hasKeptRunning
}

// hasCompleted reports whether a maintenance without a hold is over, because the node has restarted and is in sync.
func (r *record) hasCompleted(a *cluster.Announcement) bool {
	return a.HeldSince.IsZero() && slices.ContainsFunc(r.restarts, func(restart cluster.Restart) bool {
		return !restart.Ended.IsZero() && restart.Deadline.Equal(a.Until)
	})
}

// leaveMaintenance keeps a maintenance from excusing the rest of a restart.
func leaveMaintenance(r *cluster.Restart, now time.Time) {
	if r.Deadline.After(now) {
		r.Deadline = now
	}
}

// addReportedStarts takes an operator's word for the restarts that polls have missed. The broker then has to settle and
// prove itself again. The word excuses nothing, so it adds no [cluster.Restart].
func (t *Tracker) addReportedStarts(s *cluster.Snapshot) (events []cluster.Event) {
	for i := range s.Maintenance {
		a := &s.Maintenance[i]
		if a.Done.IsZero() {
			continue
		}
		if r := t.record(a.Node); r.started.Before(beginning(a)) && r.started.Before(a.Done) {
			r.started = a.Done
			text := "A restart of " + cluster.NameNodes(s, []string{a.Node}) + " was reported" + a.ByAndReason()
			events = append(events, cluster.NodeEvent(s, a.Node, text))
		}
	}
	return events
}

// beginning returns after when a node has to restart.
func beginning(a *cluster.Announcement) time.Time { return cmp.Or(a.HeldSince, a.Since) }
