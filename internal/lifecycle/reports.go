package lifecycle

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// eventSpread is how long polls may keep finding parts of one event, such as the partitions that have lost messages.
const eventSpread = time.Minute

// firing is an alert as Alertmanager knows it. An alert that was replaced at first fires long after its delay.
type firing struct {
	AlertKey
	// First and Last are the polls in which it was firing.
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
}

// report is an alert for later failures: their own, or KafkaNewFailure if that is already firing.
type report struct {
	cluster.AlertState
	// For is the failures' own alert.
	For string `json:"for"`
	// Broker is [cluster.LaterFailure.Broker].
	Broker string `json:"broker,omitempty"`
}

// reporter decides which alert reports each failure of one poll.
type reporter struct {
	*Failures
	table    alert.Table
	now      time.Time
	tracker  *Tracker
	problems map[cluster.ProblemKey]*cluster.Problem
	// states contains the alerts of the earlier stages.
	states map[AlertKey]cluster.AlertState
	// members contains the failures of each report, and reports contains the reports by the alerts of their failures.
	members map[AlertKey][]*failure
	reports map[AlertKey][]report
	// failingSince contains the earliest present failure of each culprit.
	failingSince map[string]time.Time
	// attached contains the reports of each problem.
	attached map[cluster.ProblemKey][]report
}

// addReports returns a copy of the problems, with a report for each failure that no alert covers.
func (fs *Failures) addReports(d *Detection, t *Tracker, current []cluster.Problem) []cluster.Problem {
	r := reporter{
		Failures:     fs,
		table:        d.Alerts,
		now:          d.Snapshot.Finished,
		tracker:      t,
		problems:     map[cluster.ProblemKey]*cluster.Problem{},
		members:      map[AlertKey][]*failure{},
		reports:      map[AlertKey][]report{},
		failingSince: map[string]time.Time{},
		attached:     map[cluster.ProblemKey][]report{},
	}
	current = slices.Clone(current)
	var concerned []cluster.Problem
	for i := range current {
		// Thousands of groups and topics can have a single alert each, which replaces nothing.
		if p := &current[i]; len(p.Alerts) != 1 || !r.isAboutClients(p.Alerts[0]) {
			r.problems[p.Key] = p
			concerned = append(concerned, *p)
		}
	}
	r.states = AlertStates(concerned)
	for _, state := range r.states {
		r.noteFiring(state)
	}
	for _, f := range fs.all {
		if f.IsPresent && f.Began.Before(cmp.Or(r.failingSince[f.Name], r.now)) {
			r.failingSince[f.Name] = f.Began
		}
	}
	unreported := r.continueReports()
	maps.DeleteFunc(fs.fired, func(_ AlertKey, f firing) bool { return r.now.Sub(f.Last) > stillFiring || f.First.After(r.now) })
	for _, f := range unreported {
		by, isCovered := r.findCover(f)
		if !isCovered {
			by, isCovered = r.joinReport(f)
		}
		if !isCovered {
			by = r.startReport(f, unreported)
		}
		f.IsReported = f.IsReported || r.isFiring(by)
	}
	for key, reports := range r.attached {
		r.describe(r.problems[key], reports)
	}
	return current
}

func (r *reporter) isAboutClients(state cluster.AlertState) bool {
	label := r.table[state.Name].Label
	return label == "consumergroup" || label == "topic"
}

func (r *reporter) noteFiring(state cluster.AlertState) {
	if !state.Active || r.now.Before(state.Fires) {
		return
	}
	key := keyOf(state)
	first := cmp.Or(r.fired[key].First, r.now)
	// These alerts are not followed while they are the only ones of their problems.
	if r.isAboutClients(state) {
		first = state.Fires
	}
	r.fired[key] = firing{key, first, r.now}
}

// continueReports keeps the reports that have fired. It returns the other failures, the most urgent first.
func (r *reporter) continueReports() (unreported []*failure) {
	for _, f := range r.sorted() {
		a := r.table[f.Alert]
		switch {
		case r.problems[f.Problem] == nil, f.IsExcused, a.Disabled, !f.isOngoing(a.After, r.now):
		case !f.IsPresent && r.problems[f.Problem].Severity == cluster.SeverityInfo:
			// No alert may fire while the page says that all is well.
		case f.Report.Active && !r.table[f.Report.Name].Disabled:
			f.Report.Severity = cmp.Or(r.table[f.Report.Name].Severity, r.table[f.Report.For].Severity, f.Report.Severity)
			r.attach(f, f.Report)
		case !f.IsPresent && f.IsReported:
			// The alert that has reported a recurring failure may end a poll sooner.
		case !r.addsNoHarm(f):
			unreported = append(unreported, f)
		}
	}
	slices.SortStableFunc(unreported, func(a, b *failure) int {
		return cmp.Or(compareAlerts(r.ownAlert(a), r.ownAlert(b)), r.ownAlert(a).Fires.Compare(r.ownAlert(b).Fires))
	})
	return unreported
}

// addsNoHarm reports whether a broker fails in another way, but for no more partitions than before. That happens when
// somebody stops it for a repair.
func (r *reporter) addsNoHarm(f *failure) bool {
	key := f.failureKey
	key.Fault = ""
	before := r.all[key]
	if f.Fault == "" || before == nil || !before.IsReported {
		return false
	}
	// Harm that began with this fault is new, even if an alert for the broker's earlier outage covers it.
	return before.Occurrences[0].Start.Before(f.Occurrences[0].Start) && f.Partitions <= before.Partitions
}

// ownAlert returns the alert that a failure would have on a healthy cluster.
func (r *reporter) ownAlert(f *failure) cluster.AlertState {
	a := r.table[f.Alert]
	own := cluster.AlertState{Name: a.Name, Start: f.last().Start, Active: true}
	if a.Label != "" {
		own.Subject = r.problems[f.Problem].Subject
	}
	if f.IsRecurring {
		own.Start = f.Occurrences[0].Start
	}
	own.Severity = cmp.Or(a.Severity, r.states[keyOf(own)].Severity)
	own.Fires = own.Start.Add(a.After)
	return own
}

// lineage returns the failure's problem, and the greater problems that it is a part of.
func (r *reporter) lineage(f *failure) (keys []cluster.ProblemKey) {
	for key := f.Problem; r.problems[key] != nil && !slices.Contains(keys, key); {
		keys = append(keys, key)
		if p := r.tracker.current[key]; p != nil {
			key = p.PartOf
		}
	}
	return keys
}

// replaces is the rule: an alert replaces only what had begun before it fired.
func (r *reporter) replaces(key AlertKey, state cluster.AlertState, f *failure) bool {
	fired, hasFired := r.fired[key]
	if r.table[f.Alert].After == 0 && state.Name == f.Alert {
		fired.First = fired.First.Add(eventSpread)
	}
	isLater := hasFired && f.Began.After(fired.First)
	return state.Active && !isLater && MayReplace(r.table, state, r.ownAlert(f))
}

// findCover returns the alert of the earlier stages that reports a failure.
func (r *reporter) findCover(f *failure) (by AlertKey, found bool) {
	lineage := r.lineage(f)
	// A part that cannot be checked may not know its greater problem any more.
	if r.problems[f.Problem].Part && len(lineage) == 1 {
		return by, true
	}
	for _, key := range lineage {
		for _, state := range r.problems[key].Alerts {
			if r.replaces(keyOf(state), r.states[keyOf(state)], f) {
				return keyOf(state), true
			}
		}
	}
	return by, false
}

// joinReport returns the report of another failure that covers this one.
func (r *reporter) joinReport(f *failure) (by AlertKey, found bool) {
	own := r.ownAlert(f)
	candidates := r.reports[keyOf(own)]
	for _, key := range r.lineage(f) {
		candidates = slices.Concat(candidates, r.attached[key])
	}
	for _, other := range candidates {
		// The failures are compared by their own alerts, because KafkaNewFailure may have an override.
		state := other.AlertState
		state.Name = other.For
		state.Severity = cmp.Or(r.table[other.For].Severity, other.Severity)
		if !r.replaces(keyOf(other.AlertState), state, f) {
			continue
		}
		// KafkaNewFailure lasts until the last equally severe effect has ended, so that a partial recovery is no news.
		isEqual := other.Name == alert.NewFailure.Name && state.Severity == own.Severity
		if isEqual || other.For == f.Alert {
			r.attach(f, other)
		}
		return keyOf(other.AlertState), true
	}
	return by, false
}

// startReport adds the alert for a failure. Others that are still unreported may have begun together with it.
func (r *reporter) startReport(f *failure, unreported []*failure) AlertKey {
	// The harm that these brokers were reported for has ended. KafkaBrokerDown takes over, so that this does not page.
	if f.IsReported && f.Alert == alert.ManyBrokersDown.Name {
		return AlertKey{}
	}
	rep := report{AlertState: r.ownAlert(f), For: f.Alert}
	if !r.isFiring(keyOf(rep.AlertState)) || reportsEveryCulprit(rep.AlertState, r.table) {
		r.attach(f, rep)
		return keyOf(rep.AlertState)
	}
	a := r.table[alert.NewFailure.Name]
	if a.Disabled {
		return AlertKey{}
	}
	together := slices.DeleteFunc(slices.Clone(unreported), func(other *failure) bool {
		_, isCovered := r.findCover(other)
		return other.Alert != f.Alert || isCovered
	})
	first := r.newestFirst(together)[0]
	rep.Name = a.Name
	rep.Severity = cmp.Or(a.Severity, rep.Severity)
	rep.Fires = rep.Start.Add(max(a.After, r.table[f.Alert].After))
	rep.Subject = f.Alert + ": " + first.Name
	for n := 2; r.isFiring(keyOf(rep.AlertState)); n++ {
		rep.Subject = fmt.Sprintf("%s: %s (%d)", f.Alert, first.Name, n)
	}
	down := AlertKey{alert.BrokerDown.Name, first.Node}
	if _, isDown := r.states[down]; isDown && !r.isFiring(down) {
		rep.Broker = first.Node
	}
	r.attach(f, rep)
	return keyOf(rep.AlertState)
}

func (fs *Failures) isFiring(key AlertKey) bool {
	_, found := fs.fired[key]
	return found
}

// newestFirst puts brokers with a fault of their own before those that only lag, and last those that had been failing
// before. Otherwise it compares names, so that instances agree although they poll at different moments.
func (r *reporter) newestFirst(failures []*failure) []*failure {
	rank := func(f *failure) int {
		since := cmp.Or(r.states[AlertKey{alert.BrokerDown.Name, f.Node}].Start, r.failingSince[f.Name], r.now)
		switch {
		case f.Began.Sub(since) > eventSpread:
			return 2
		case f.Fault == "":
			return 1
		}
		return 0
	}
	slices.SortStableFunc(failures, func(a, b *failure) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Name, b.Name))
	})
	return failures
}

func (r *reporter) attach(f *failure, rep report) {
	key := keyOf(rep.AlertState)
	isSame := func(other report) bool { return keyOf(other.AlertState) == key }
	if own := keyOf(r.ownAlert(f)); !slices.ContainsFunc(r.reports[own], isSame) {
		r.reports[own] = append(r.reports[own], rep)
	}
	if !slices.ContainsFunc(r.attached[f.Problem], isSame) {
		r.attached[f.Problem] = append(r.attached[f.Problem], rep)
	}
	r.members[key] = append(r.members[key], f)
	r.noteFiring(rep.AlertState)
	if !r.now.Before(rep.Fires) {
		f.Report = rep
	}
}

// describe puts reports before the other alerts of a problem, the latest first.
func (r *reporter) describe(p *cluster.Problem, reports []report) {
	slices.SortStableFunc(reports, func(a, b report) int { return a.Start.Compare(b.Start) })
	for _, rep := range reports {
		state := rep.AlertState
		state.Later = &cluster.LaterFailure{Alert: rep.For, Broker: rep.Broker}
		var culprits cluster.Names
		isNamed := map[string]bool{}
		for _, f := range r.newestFirst(r.members[keyOf(state)]) {
			if !isNamed[f.Name] {
				isNamed[f.Name] = true
				culprits.Add(f.Name)
			}
			if state.Later.Effect.Text == "" && f.Alert == rep.For {
				state.Later.Effect = f.Effect
			}
		}
		state.Later.Culprits = culprits.String()
		p.Alerts = append([]cluster.AlertState{state}, p.Alerts...)
	}
}
