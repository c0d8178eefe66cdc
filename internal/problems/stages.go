package problems

import (
	"cmp"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
)

var builtInAlerts = alert.Defaults()

// Tracker tracks the problems of a cluster from poll to poll.
type Tracker struct {
	// Table contains the alerts with their overrides. It is nil for the defaults, and must not be changed.
	Table alert.Table
	// OnlyGroups is set for the shards that export no alerts on the cluster. If they cannot read their groups,
	// that needs an alert of its own, whatever the cause.
	OnlyGroups bool
	// Ignores reports whether the configuration turns off the problems of a subject, readable or not. It may be nil.
	Ignores  func(subject Subject, name string) bool
	Accepted config.Risks

	// builtIn decides what is safe, and configured decides what is shown and who is notified.
	builtIn    pipeline
	configured pipeline
}

// Update returns the current problems of a snapshot, the most important first, those that started or became worse, and
// those that were resolved. It also sets the snapshot's objections.
//
// Overrides reach deep into the checks and the life cycle, so the objections come from a run of their own without any.
// That run is the first, because advice depends on the objections.
func (t *Tracker) Update(s *cluster.Snapshot) (current, started, resolved []cluster.Problem) {
	if t.Table == nil {
		t.Table = alert.Defaults()
	}
	builtIn := t.builtIn.run(t.newDetector(s, true))
	cluster.SetObjections(s, append(objectionsOf(builtIn.Current, t.Table, s.Finished), linkObjections(s.Replication.Stalled, s.History.BrokenLinks)...))
	d := t.newDetector(s, false)
	d.impacts = t.builtIn.last.impacts
	r := t.configured.run(d)
	return r.Current, r.Started, r.Resolved
}

func (t *Tracker) newDetector(s *cluster.Snapshot, isBuiltIn bool) *detector {
	d := &detector{snapshot: s, alerts: t.Table, isBuiltIn: isBuiltIn, accepted: t.Accepted, ignores: t.ignores, onlyGroups: t.OnlyGroups}
	d.configured = &t.configured.tracker
	if isBuiltIn {
		d.alerts = builtInAlerts
		d.ignores = func(key cluster.ProblemKey) bool { return !kindOf(key).affectsObjections() }
	}
	return d
}

func (t *Tracker) ignores(key cluster.ProblemKey) bool {
	return t.Ignores != nil && t.Ignores(SubjectOf(key), key.Subject)
}

// Save returns what Restore needs. The snapshot is that of the last update.
func (t *Tracker) Save(s *cluster.Snapshot) lifecycle.Saved {
	saved := t.configured.tracker.Save(s.Problems, s.Finished)
	saved.BuiltIn = new(t.builtIn.tracker.Save(t.builtIn.tracker.Problems(), s.Finished))
	return saved
}

// SaveOnly returns what Restore needs to continue a single problem, if there is one with this key.
func (t *Tracker) SaveOnly(key cluster.ProblemKey, now time.Time) lifecycle.Saved {
	if p := t.configured.tracker.Problem(key); p != nil {
		return lifecycle.Saved{At: now, Problems: []cluster.Problem{*p}}
	}
	return lifecycle.Saved{}
}

// Restore restores saved problems before the first Update.
func (t *Tracker) Restore(saved lifecycle.Saved, now time.Time) {
	complete := func(p *cluster.Problem) { kindOf(p.Key).complete(p) }
	t.builtIn.tracker.Restore(*cmp.Or(saved.BuiltIn, &saved), now, complete)
	t.configured.tracker.Restore(saved, now, complete)
}

// pipeline is the state of the stages that turn snapshots into problems.
type pipeline struct {
	tracker lifecycle.Tracker
	// last is the detector of the last snapshot. It is nil before the first.
	last *detector

	lastUnreadable time.Time
}

// run runs the stages in order.
func (p *pipeline) run(d *detector) lifecycle.Result {
	d.before = &p.tracker
	d.previous = p.last
	if !d.partitionsKnown() {
		p.lastUnreadable = d.snapshot.Finished
	}
	d.lastUnreadable = p.lastUnreadable

	d.runChecks()
	d.applyInhibitions()
	d.attributeToOutages()
	d.relateStoppedGroups()
	d.addStartOrders()
	d.applyPlannedWork()
	result := p.tracker.Update(d.detection())
	result.Current = d.withoutQuorumRisk(result.Current)

	// A chain of detectors would keep all snapshots in memory.
	d.previous = nil
	p.last = d
	return result
}
