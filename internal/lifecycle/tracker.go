// Package lifecycle follows problems and risks from poll to poll. A [Tracker] decides when they start and resolve, and
// when their alerts fire. [Episodes] then adds up the occurrences of those that come and go, and [Failures] adds
// alerts for what has begun behind one that was already firing.
package lifecycle

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Result contains the problems after a poll.
type Result struct {
	// Current is sorted with the most important problem first.
	Current []cluster.Problem
	// Started also contains the problems that have become worse.
	Started  []cluster.Problem
	Resolved []cluster.Problem
}

// Tracker follows the present occurrence of each problem.
type Tracker struct {
	current   map[cluster.ProblemKey]*Finding
	published []cluster.Problem
	savedAt   time.Time
	updates   int
	// saw is Detection.Sees of the last snapshot, or nil before the first.
	saw func(*cluster.Problem) bool
}

// Problems returns the problems of the last update. They must not be changed.
func (t *Tracker) Problems() []cluster.Problem { return t.published }

// Problem returns a problem of the last update, or nil. It is valid until the next update.
func (t *Tracker) Problem(key cluster.ProblemKey) *cluster.Problem {
	if p := t.current[key]; p != nil {
		return &p.Problem
	}
	return nil
}

// Restore restores saved problems before the first Update, so that their start is known, and also
// problems that a single poll does not show.
func (t *Tracker) Restore(saved Saved, now time.Time) {
	if !saved.isRecent(now) {
		return
	}
	t.current = map[cluster.ProblemKey]*Finding{}
	t.savedAt = saved.At
	episodes := saved.Episodes
	for _, saved := range saved.Problems {
		// Its episode brings such a problem back.
		if saved.Recurrence != nil && saved.Recurrence.IsAbsent {
			continue
		}
		p := &Finding{Problem: saved, restored: true}
		if len(p.Advice.Steps)+len(p.Advice.Warnings) == 0 {
			p.Advice = advice.FromText(p.Action, p.Steps)
		}
		if len(p.Alerts) == 0 && p.Severity != cluster.SeverityInfo {
			p.Alerts = earlierAlerts(&p.Problem)
		}
		p.Alerts = presentAlerts(&p.Problem, episodes)
		t.current[p.Key] = p
		t.published = append(t.published, p.Problem)
	}
}

// presentAlerts returns the alerts of a saved problem with the start of its present occurrence. A recurring problem is
// saved with the start of its first one.
func presentAlerts(p *cluster.Problem, episodes []episode) []cluster.AlertState {
	alerts := slices.Clone(p.Alerts)
	for i, state := range alerts {
		j := slices.IndexFunc(episodes, func(e episode) bool {
			return e.IsPresent && e.Problem != nil && e.Problem.Key == p.Key && e.Alert == state.Name && len(e.Occurrences) > 1
		})
		if j >= 0 {
			alerts[i].Start = episodes[j].last().Start
		}
	}
	return alerts
}

// Update compares what was detected in a snapshot with the problems so far. A problem that the snapshot has no data for
// is kept, with Observed set to false, and so are its alerts.
func (t *Tracker) Update(d *Detection) Result {
	if t.current == nil {
		t.current = map[cluster.ProblemKey]*Finding{}
	}
	s := d.Snapshot
	alerts := AlertStates(t.published)
	var fresh []*Finding
	var none Finding
	t.updates++
	for _, p := range d.Found {
		old, ongoing := t.current[p.Key]
		old = cmp.Or(old, &none)
		// Information must not replace another problem with the same key.
		isDuplicate := old.update == t.updates && len(p.Conditions) == 0
		if isDuplicate || d.ignores(p.Key) {
			continue
		}
		old.update = 0
		p.update = t.updates
		p.Observed = true
		cluster.SetAdvice(&p.Problem, p.Advice)
		cluster.AddBackup(s, &p.Problem)
		if p.Since.IsZero() {
			p.Since = s.Finished
			p.OrEarlier = t.saw == nil || !t.saw(&p.Problem)
		}
		// A command only knows when it noticed a problem.
		if s.IsSinglePoll && !p.Since.Before(s.Started) {
			p.OrEarlier = true
		}
		replaced := ongoing && p.replaces(old)
		if ongoing && !replaced {
			p.Since = old.Since
			p.OrEarlier = old.OrEarlier
		}
		p.setAlerts(d.Alerts, alerts, s.Finished)
		p.mayBeOld = old.mayBeOld
		// Most replicas catch up, and a running evenkeel can wait to see that.
		waits := !s.IsSinglePoll && p.Tolerated >= cluster.CatchUpPeriod
		if t.saw == nil && !waits {
			p.mayBeOld = s.Finished.Sub(t.savedAt) >= p.Tolerated
		}
		if p.isTolerated(s.Finished) {
			p.Severity = cluster.SeverityInfo
		}
		p.reported = old.reported
		if !ongoing || replaced || old.restored || p.isWorseThan(old) {
			p.reported = &cluster.Problem{Text: p.Text, Alert: p.Alert}
			fresh = append(fresh, p)
		}
		t.current[p.Key] = p
	}
	kept, gone := t.resolve(d, s.Finished)
	// The order of detection is mostly sorted already, unlike that of the map.
	found := slices.DeleteFunc(slices.Clone(d.Found), func(p *Finding) bool { return p.update != t.updates })
	t.saw = d.Sees
	t.published = sorted(append(found, kept...))
	return Result{Current: t.published, Started: sorted(fresh), Resolved: sorted(gone)}
}

// resolve returns the problems that were not detected again. It removes those that the snapshot has refuted.
func (t *Tracker) resolve(d *Detection, now time.Time) (kept, resolved []*Finding) {
	for key, p := range t.current {
		// A part keeps the severity of its own alert, but must not make the verdict worse than its greater problem does.
		if greater := t.current[p.PartOf]; p.Part && greater != nil && !greater.isTolerated(now) {
			p.Severity = max(p.Severity, greater.Severity)
		}
		if p.update == t.updates {
			continue
		}
		switch isKept := !d.ignores(key); {
		case isKept && p.restored && now.Sub(p.Since) < p.Lasts:
			// Nothing can refute a past event.
			p.Observed = true
			// The problem of a group also says what the group is doing now.
			if key.Kind == cluster.KindGroup && !d.Sees(&p.Problem) {
				d.markUnchecked(&p.Problem)
			}
		case isKept && !d.Sees(&p.Problem) && !p.isDismissed(d.Alerts, now):
			d.markUnchecked(&p.Problem)
		default:
			delete(t.current, key)
			if p.reported != nil {
				p.Text = p.reported.Text
				p.Alert = p.reported.Alert
			}
			resolved = append(resolved, p)
			continue
		}
		cluster.AddBackup(d.Snapshot, &p.Problem)
		kept = append(kept, p)
	}
	return kept, resolved
}

// isDismissed reports whether somebody has disabled the least severe alert of a problem that has long been unchecked.
func (p *Finding) isDismissed(table alert.Table, now time.Time) bool {
	return cluster.IsLongUnchecked(&p.Problem, now) && len(p.Alerts) > 0 && table[p.Alerts[len(p.Alerts)-1].Name].Disabled
}
