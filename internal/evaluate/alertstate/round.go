package alertstate

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// KeepFiring is how long the alerting rules keep an alert after its last poll.
const KeepFiring = 5 * time.Minute

// stillFiring is how long Alertmanager may keep an alert after its last poll. It includes a scrape and an evaluation.
const stillFiring = KeepFiring + 30*time.Second

// report is an alert that is active for a failure.
type report struct {
	cluster.AlertState
	// For differs from the name of the alert only for KafkaNewFailure, where it is the failure's own alert.
	For string `json:"for"`
	// Broker is [cluster.LaterFailure.Broker].
	Broker string `json:"broker,omitempty"`
}

// firing is an alert as Alertmanager knows it.
type firing struct {
	AlertKey
	// First and Last are the polls in which it was firing. An alert that was covered at first fires long after its delay.
	First  time.Time `json:"first"`
	Last   time.Time `json:"last"`
	Report report    `json:"report,omitzero"`
	// IsLater is true if the alert fired for a failure that had begun behind other alerts.
	IsLater bool `json:"later,omitempty"`
}

// alertCase is what the rules decide on: a failure, and a problem that shows it. A problem without any condition has
// one case with an empty failure.
type alertCase struct {
	*failure
	problem *Finding
	// own is the alert that the failure would have on a healthy cluster.
	own cluster.AlertState
	// depth counts the larger problems that the problem is a part of. rank is the result of rankCulprit.
	depth int
	rank  int
}

func (c *alertCase) ownReport() report { return report{AlertState: c.own, For: c.Alert} }

// absentCase returns the case of a failure that is not among the conditions of its problem.
func absentCase(f *failure, p *Finding, table alert.Table) *alertCase {
	own := cluster.AlertState{Name: f.Alert, Subject: f.Subject, Severity: table[f.Alert].Severity}
	if f.Sample != nil {
		own.Severity = cmp.Or(own.Severity, mergeAlerts([]cluster.Problem{*f.Sample}, false)[f.alertKey()].Severity)
	}
	return &alertCase{failure: f, problem: p, own: own}
}

// active is an alert that a rule has made active for a problem.
type active struct {
	report
	rule cluster.AlertRule
}

// round applies the rules to the cases of one poll.
type round struct {
	*Tracker
	table      alert.Table
	now        time.Time
	problems   map[cluster.ProblemKey]*Finding
	conditions map[AlertKey]cluster.AlertState
	cases      []*alertCase
	// newFailures contains the KafkaNewFailure alerts that are firing, the oldest first.
	newFailures []*firing
	// namesakes contains, for each alert, the culprit after which a further KafkaNewFailure is named.
	namesakes map[string]Culprit

	// active contains the alerts of each problem, and members the failures of each alert.
	active  map[cluster.ProblemKey][]active
	members map[AlertKey][]*failure
}

// decide returns the present problems with their alerts, and adds those that are recurring. It does not change its
// arguments.
func (t *Tracker) decide(d *Detection, present []*Finding) []cluster.Problem {
	r := t.newRound(d)
	var all []*Finding
	for _, p := range slices.Concat(present, earlyProblems(d)) {
		if r.problems[p.Key] == nil {
			r.problems[p.Key] = new(*p)
			all = append(all, r.problems[p.Key])
		}
	}
	r.cases = t.failures.record(d, all, t.saw == nil)
	// An early problem is only shown if it has alerted before.
	r.cases = slices.DeleteFunc(r.cases, func(c *alertCase) bool {
		return t.current[c.problem.Key] == nil && !c.IsRecurring && t.firing[c.By] == nil
	})
	recurring := r.addRecurringCases(d)
	shown := slices.Clone(all[:len(present)])
	for _, p := range shown {
		if len(p.Alerts) == 0 {
			r.cases = append(r.cases, &alertCase{failure: &failure{Excuse: p.Excuse}, problem: p})
		}
	}
	r.sortCases()
	for _, c := range r.cases {
		// An early or absent problem joins the others with its first case.
		if t.current[c.problem.Key] == nil && c.problem.Decision.Rule == "" {
			shown = append(shown, c.problem)
		}
		r.apply(c)
	}
	for _, p := range shown {
		r.publish(p)
		if failures := recurring[p.Key]; failures != nil {
			p.markRecurring(failures, d.Snapshot.Started)
		}
	}
	return sorted(shown)
}

// newRound forgets the alerts that have resolved.
func (t *Tracker) newRound(d *Detection) *round {
	r := &round{
		Tracker:    t,
		table:      d.Alerts,
		now:        d.Snapshot.Finished,
		problems:   make(map[cluster.ProblemKey]*Finding, len(t.present)),
		conditions: mergeAlerts(t.present, false),
		namesakes:  map[string]Culprit{},
		active:     map[cluster.ProblemKey][]active{},
		members:    map[AlertKey][]*failure{},
	}
	maps.DeleteFunc(t.firing, func(_ AlertKey, f *firing) bool { return r.hasResolved(f) })
	for _, f := range t.failures.all {
		if t.firing[f.By] == nil {
			f.By = AlertKey{}
		}
	}
	for _, f := range t.firing {
		if f.Name == alert.NewFailure.Name {
			r.newFailures = append(r.newFailures, f)
		}
	}
	slices.SortFunc(r.newFailures, func(a, b *firing) int { return a.First.Compare(b.First) })
	return r
}

func (r *round) hasResolved(f *firing) bool {
	own := r.table[f.Report.For]
	// A reload may have disabled the alert or raised its delay, and the clock may have been wrong.
	if own.Disabled || r.table[f.Name].Disabled || r.now.Before(f.Report.Start.Add(own.After)) || r.now.Before(f.First) {
		return true
	}
	return !r.isActive(f) && r.now.Sub(f.Last) > stillFiring
}

// isActive is false for an alert that only the alerting rules still keep.
func (r *round) isActive(f *firing) bool { return f.Last.Equal(r.polled) || f.Last.Equal(r.now) }

// earlyProblems returns the early findings as problems that have just started.
func earlyProblems(d *Detection) []*Finding {
	for _, p := range d.Early {
		p.Conditions = []string{p.Alert}
		p.Observed = true
		p.Since = d.Snapshot.Finished
		cluster.SetAdvice(&p.Problem, p.Advice)
		cluster.AddBackup(d.Snapshot, &p.Problem)
		p.setConditions(d.Alerts, nil, d.Snapshot.Finished)
	}
	return d.Early
}

// addRecurringCases gives each recurring failure a case, and returns these failures by problem, the most important first.
func (r *round) addRecurringCases(d *Detection) map[cluster.ProblemKey][]*failure {
	recurring := map[cluster.ProblemKey][]*failure{}
	all := slices.DeleteFunc(r.failures.sorted(), func(f *failure) bool { return !f.IsRecurring })
	slices.SortStableFunc(all, func(a, b *failure) int { return cmp.Compare(alert.Importance(a.Alert), alert.Importance(b.Alert)) })
	for _, f := range all {
		key := f.Sample.Key
		if r.problems[key] == nil {
			r.problems[key] = absentProblem(d, f)
		}
		recurring[key] = append(recurring[key], f)
		r.cases = append(r.cases, absentCase(f, r.problems[key], r.table))
	}
	for _, c := range r.cases {
		isDue := !c.own.Fires.IsZero() && !r.now.Before(c.own.Fires)
		if c.IsRecurring && !isDue {
			c.own.Start = c.total().Since
			c.own.Fires = r.now
		}
	}
	return recurring
}

// sortCases puts each case after all that may cover it.
func (r *round) sortCases() {
	for _, c := range r.cases {
		c.depth = len(r.lineage(c.problem))
		c.rank = r.rankCulprit(c.failure)
		c.problem.Decision = cluster.Decision{}
	}
	slices.SortStableFunc(r.cases, func(a, b *alertCase) int {
		return cmp.Or(cmp.Compare(a.depth, b.depth), compareAlerts(a.own, b.own), cmp.Compare(a.rank, b.rank), cmp.Compare(a.Name, b.Name))
	})
}

// rankCulprit puts brokers with a fault of their own before those that only lag, and last those that had been failing
// before. It does not compare the times of failures, so that instances agree although they poll at different moments.
func (r *round) rankCulprit(f *failure) int {
	since := r.conditions[AlertKey{alert.BrokerDown.Name, f.Node}].Start
	if lag := r.failures.find(alert.UnderReplicated.Name, f.Culprit); lag != nil && lag.IsPresent {
		since = cmp.Or(since, lag.Began)
	}
	switch {
	case f.IsIndirect, !since.IsZero() && f.Began.Sub(since) > eventSpread:
		return 2
	case f.Fault == "":
		return 1
	default:
		return 0
	}
}

// lineage returns a problem, and the larger problems that it is a part of.
func (r *round) lineage(p *Finding) (all []*Finding) {
	for p != nil && !slices.Contains(all, p) {
		all = append(all, p)
		p = r.problems[p.PartOf]
	}
	return all
}

// possibleCovers returns the alerts that are already active for the problem of a case, or for a larger one. The alert
// that has reported the failure comes first.
func (r *round) possibleCovers(c *alertCase) (covers []report) {
	for _, p := range r.lineage(c.problem) {
		for _, a := range r.active[p.Key] {
			switch {
			case a.For == c.Alert && p == c.problem:
			case keyOf(a.AlertState) == c.By:
				covers = slices.Insert(covers, 0, a.report)
			default:
				covers = append(covers, a.report)
			}
		}
	}
	return covers
}

// apply applies the first rule that matches a case.
func (r *round) apply(c *alertCase) {
	for _, rule := range rules {
		o, applies := rule.apply(r, c)
		if !applies {
			continue
		}
		if c.problem.Decision.Rule == "" {
			c.problem.Decision = cluster.Decision{Rule: rule.name, Alert: cmp.Or(o.cover.Name, o.alert), Time: o.time}
		}
		if o.report.Name != "" {
			r.activate(c, o.report, rule.name)
			r.keepOwnAlert(c, o.report, rule.name)
		}
		if by := cmp.Or(o.report, o.cover); by.Name != "" && !r.now.Before(by.Fires) {
			c.IsReported = true
			c.By = keyOf(by.AlertState)
		}
		if c.IsRecurring || rule.name == cluster.RuleFiring {
			c.problem.raiseSeverity(c.own, o.cover.Name != "")
		}
		return
	}
}

// activate adds an alert to the problem of a case, and fires it if it is due.
func (r *round) activate(c *alertCase, rep report, rule cluster.AlertRule) {
	rep.Active = true
	key := keyOf(rep.AlertState)
	if !r.now.Before(rep.Fires) {
		r.fire(c, rep)
	}
	r.members[key] = append(r.members[key], c.failure)
	all := r.active[c.problem.Key]
	i := slices.IndexFunc(all, func(a active) bool { return keyOf(a.AlertState) == key })
	if i < 0 {
		r.active[c.problem.Key] = append(all, active{rep, rule})
		return
	}
	if rep.Start.Before(all[i].Start) {
		all[i].rule = rule
	}
	all[i].AlertState = merge(all[i].AlertState, rep.AlertState)
}

func (r *round) fire(c *alertCase, rep report) {
	key := keyOf(rep.AlertState)
	f := r.firing[key]
	if f == nil {
		f = &firing{AlertKey: key, First: r.now, IsLater: r.isBehindOthers(c)}
		r.firing[key] = f
		if rep.Name == alert.NewFailure.Name {
			r.newFailures = append(r.newFailures, f)
		}
	}
	f.Last = r.now
	f.Report = rep
	f.Report.Stage = ""
}

// isBehindOthers reports whether a failure began while an alert for its condition or its problem was firing.
func (r *round) isBehindOthers(c *alertCase) bool {
	return c.HasOwnDelay || r.needsNewFailure(c) || slices.ContainsFunc(r.possibleCovers(c), func(cover report) bool {
		fired := r.firing[keyOf(cover.AlertState)]
		return fired != nil && r.isLater(c, fired)
	})
}

// keepOwnAlert lets the alert that KafkaNewFailure stands for go on firing, because earlier rule files only have that.
func (r *round) keepOwnAlert(c *alertCase, rep report, rule cluster.AlertRule) {
	if rep.Name == rep.For {
		return
	}
	key := AlertKey{Name: rep.For}
	own := report{AlertState: r.conditions[key], For: rep.For}
	if fired := r.firing[key]; fired != nil && fired.Report.Name != "" && (own.Name == "" || !r.now.Before(rep.Fires)) {
		own = r.refresh(fired.Report, c)
	}
	own.Stage = rep.Stage
	if own.Name != "" {
		r.activate(c, own, rule)
	}
}

// refresh returns an alert that has fired with its current severity.
func (r *round) refresh(rep report, c *alertCase) report {
	if rep.For == c.Alert {
		rep.Severity = cmp.Or(c.own.Severity, rep.Severity)
	}
	rep.Severity = cmp.Or(r.table[rep.Name].Severity, r.table[rep.For].Severity, rep.Severity)
	return rep
}

// raiseSeverity makes a problem at least as severe as an alert that it has from earlier occurrences.
func (p *Finding) raiseSeverity(state cluster.AlertState, isCovered bool) {
	if p.Part && isCovered {
		return
	}
	severity := problemSeverity(&state)
	isMoreImportant := severity == p.Severity && alert.Importance(state.Name) < alert.Importance(p.Alert)
	if severity < p.Severity || isMoreImportant {
		p.Alert = state.Name
		p.Severity = severity
	}
}

// publish puts the active alerts of a problem before its other conditions. Those for later failures come first, and
// the first of the most severe ones gives the problem its decision.
func (r *round) publish(p *Finding) {
	all := r.active[p.Key]
	if len(all) == 0 {
		return
	}
	var later, others []active
	for _, a := range all {
		fired := r.firing[keyOf(a.AlertState)]
		if a.Name == alert.NewFailure.Name || fired != nil && fired.IsLater {
			a.Later = r.describeLater(a.report)
			later = append(later, a)
		} else {
			others = append(others, a)
		}
	}
	slices.SortStableFunc(later, func(a, b active) int { return b.Start.Compare(a.Start) })
	all = slices.Concat(later, others)
	worst := slices.MinFunc(all, func(a, b active) int {
		return cmp.Compare(problemSeverity(&a.AlertState), problemSeverity(&b.AlertState))
	})
	p.Decision = cluster.Decision{Rule: worst.rule, Alert: worst.Name, Time: worst.Fires}
	// An alert that was covered at first has fired later than it was due.
	if fired := r.firing[keyOf(worst.AlertState)]; fired != nil && fired.First.Sub(worst.Fires) > eventSpread {
		p.Decision.Time = fired.First
	}
	conditions := p.Alerts
	p.Alerts = nil
	for _, a := range all {
		p.Alerts = append(p.Alerts, a.AlertState)
	}
	for _, condition := range conditions {
		if !slices.ContainsFunc(all, func(a active) bool { return keyOf(a.AlertState) == keyOf(condition) }) {
			p.Alerts = append(p.Alerts, condition)
		}
	}
}

// describeLater names the culprits of an alert for later failures.
func (r *round) describeLater(rep report) *cluster.LaterFailure {
	later := &cluster.LaterFailure{Alert: rep.For, Broker: rep.Broker}
	var culprits cluster.Names
	isNamed := map[string]bool{}
	for _, f := range r.members[keyOf(rep.AlertState)] {
		if !isNamed[f.Name] && !f.IsIndirect {
			isNamed[f.Name] = true
			culprits.Add(f.Name)
		}
		if later.Effect.Text == "" && f.Alert == rep.For && !f.IsMasked {
			later.Effect = f.Effect
		}
	}
	later.Culprits = culprits.String()
	return later
}
