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

// engine runs the checks on each snapshot, and follows their problems from poll to poll. Its zero value is ready to use.
type engine struct {
	// builtIn decides what is safe, and configured decides what is shown and who is notified.
	builtIn    pipeline
	configured pipeline
}

// settings configure an update of the [Engine].
type settings struct {
	kinds kindTable
	// alerts contains the alerts with their overrides.
	alerts alert.Table
	// onlyGroups is true on the shards that export no alerts on the cluster.
	onlyGroups bool
	// ignores reports whether the configuration turns off a problem.
	ignores  func(cluster.ProblemKey) bool
	accepted config.Risks
}

// update returns the problems of a snapshot, and sets its objections.
//
// Overrides change which problems exist, so the objections come from a run of their own without any. That run is the
// first, because advice depends on the objections.
func (e *engine) update(s *cluster.Snapshot, c settings) lifecycle.Result {
	builtIn := e.newDetector(s, c)
	builtIn.isBuiltIn = true
	builtIn.alerts = builtInAlerts
	builtIn.ignores = func(key cluster.ProblemKey) bool { return !c.kinds.of(key).affectsObjections() }
	objections := objectionsOf(c.kinds, e.builtIn.run(builtIn).Current, c.alerts, s.Finished)
	cluster.SetObjections(s, append(objections, linkObjections(s.Replication.Stalled, s.History.BrokenLinks)...))

	configured := e.newDetector(s, c)
	configured.impacts = builtIn.impacts
	return e.configured.run(configured)
}

func (e *engine) newDetector(s *cluster.Snapshot, c settings) *detector {
	return &detector{
		snapshot:   s,
		alerts:     c.alerts,
		onlyGroups: c.onlyGroups,
		kinds:      c.kinds,
		configured: &e.configured.tracker,
		accepted:   c.accepted,
		ignores:    c.ignores,
	}
}

// save returns what Restore needs. The snapshot is that of the last update.
func (e *engine) save(s *cluster.Snapshot) lifecycle.Saved {
	saved := e.configured.tracker.Save(s.Problems, s.Finished)
	saved.BuiltIn = new(e.builtIn.tracker.Save(e.builtIn.tracker.Problems(), s.Finished))
	return saved
}

// saveOnly returns what Restore needs to continue a single problem, if there is one with this key.
func (e *engine) saveOnly(key cluster.ProblemKey, now time.Time) lifecycle.Saved {
	if p := e.configured.tracker.Problem(key); p != nil {
		return lifecycle.Saved{At: now, Problems: []cluster.Problem{*p}}
	}
	return lifecycle.Saved{}
}

// restore restores saved problems before the first update.
func (e *engine) restore(kinds kindTable, saved lifecycle.Saved, now time.Time) {
	complete := func(p *cluster.Problem) { kinds.of(p.Key).complete(p) }
	e.builtIn.tracker.Restore(*cmp.Or(saved.BuiltIn, &saved), now, complete)
	e.configured.tracker.Restore(saved, now, complete)
}

// pipeline is the state of the stages that turn snapshots into problems.
type pipeline struct {
	tracker        lifecycle.Tracker
	lackedGroup    func(name string) bool
	lastUnreadable time.Time
}

// run runs the stages in order.
func (p *pipeline) run(d *detector) lifecycle.Result {
	d.before = &p.tracker
	d.lackedGroup = p.lackedGroup
	if !d.partitionsKnown() {
		p.lastUnreadable = d.snapshot.Finished
	}
	d.lastUnreadable = p.lastUnreadable

	d.runChecks()
	d.applyInhibitions()
	for i := range d.kinds {
		if refine := d.kinds[i].refine; refine != nil {
			refine(d)
		}
	}
	d.applyPlannedWork()
	result := p.tracker.Update(d.detection())
	for i := range d.kinds {
		if finish := d.kinds[i].finish; finish != nil {
			result.Current = finish(d, result.Current)
		}
	}
	p.lackedGroup = d.lacksGroup
	return result
}
