package alertstate

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Culprit is something that makes a condition true.
type Culprit struct {
	// Name is the same in all problems and instances, such as "broker 2" or "topic orders".
	Name string `json:"name"`
	// Node is empty unless the culprit is a broker, a controller or a ZooKeeper server.
	Node string `json:"node,omitempty"`
	// Fault distinguishes the ways in which it can fail. A broker also counts without one, so that its failure goes on
	// while it stops, starts and catches up.
	Fault string `json:"fault,omitempty"`
}

func (c Culprit) text() string { return c.Name + "/" + c.Fault }

// Observation is what one poll shows of a failure.
type Observation struct {
	Culprit
	// Effect may be empty.
	Effect cluster.Effect
	// Partitions counts those that are offline or reject writes because of the culprit.
	Partitions int
	// DelayStart replaces the time at which the culprit was first seen, unless it is zero.
	DelayStart time.Time
	// Excuse is zero unless the failure is expected. Its delay keeps running.
	Excuse cluster.Decision
	// IsIndirect is true if the culprit only adds up occurrences. It is never a new failure.
	IsIndirect bool
}

// OfflineReplicas counts the offline partitions that would reject writes because of a culprit if they had a leader.
type OfflineReplicas struct {
	Count int
	// Problem is one of the problems that have these partitions.
	Problem cluster.ProblemKey
}

// stages are the alerts of an outage, the worst first.
var stages = []string{alert.Offline.Name, alert.UnderMinISR.Name, alert.ManyBrokersDown.Name}

func isStage(name string) bool { return slices.Contains(stages, name) }

type failureKey struct {
	Alert   string `json:"alert"`
	Subject string `json:"subject,omitempty"`
	Culprit
}

// id leaves out the name of a node, which depends on whether the snapshot shows it as a broker or as a controller.
func (k failureKey) id() failureKey {
	if k.Node != "" {
		k.Name = ""
	}
	return k
}

func (k failureKey) alertKey() AlertKey { return AlertKey{k.Alert, k.Subject} }

// failure is one condition with one culprit. It outlasts the problems that show it.
type failure struct {
	failureKey
	// These fields are from the last observation. Once the failure has been reported, Partitions can only fall.
	Problem    cluster.ProblemKey `json:"problem"`
	Effect     cluster.Effect     `json:"effect,omitzero"`
	Partitions int                `json:"partitions,omitempty"`
	Excuse     cluster.Decision   `json:"excuse,omitzero"`
	IsIndirect bool               `json:"indirect,omitempty"`

	// Began is compared with the times at which alerts began to fire. Last is the last poll in which the failure was
	// present or recurring.
	Began time.Time `json:"began"`
	Last  time.Time `json:"last,omitzero"`
	// HasOwnDelay is true if the condition had already been reported for another culprit when the failure appeared.
	HasOwnDelay bool `json:"own_delay,omitempty"`
	// IsMasked is true while the partitions that were rejecting writes are offline.
	IsMasked bool `json:"masked,omitempty"`

	// Occurrences are sorted by time. The last one is still going on if IsPresent is true.
	Occurrences []occurrence `json:"occurrences"`
	IsPresent   bool         `json:"present,omitempty"`
	recurrence

	// IsReported is true once any alert has fired for the failure. By is that alert, for as long as it is firing.
	IsReported bool     `json:"reported,omitempty"`
	By         AlertKey `json:"by,omitzero"`

	// IsExcused and Report are only set in the state file, where release 0.8.0 expects them.
	IsExcused bool   `json:"excused,omitempty"`
	Report    report `json:"report,omitzero"`
}

func (f *failure) last() *occurrence { return &f.Occurrences[len(f.Occurrences)-1] }

// failures is the record of all recent failures.
type failures struct {
	all map[failureKey]*failure
	// offline has the counts of [Detection.Offline] from the last poll that knew the partitions.
	offline map[string]int
}

func (fs *failures) find(name string, c Culprit) *failure {
	return fs.all[failureKey{Alert: name, Culprit: c}.id()]
}

func (fs *failures) sorted() []*failure {
	return slices.SortedFunc(maps.Values(fs.all), func(a, b *failure) int {
		return cmp.Or(compareKeys(a.alertKey(), b.alertKey()), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Fault, b.Fault))
	})
}

// recorder adds one poll to the record of failures.
type recorder struct {
	*failures
	d *Detection
	// before contains the failures that were present in the last poll, by alert.
	before map[AlertKey][]*failure
	// outages contains the recent failures that are stages of an outage, by the name of their culprit.
	outages map[string][]*failure
	isFound map[*failure]bool
	cases   []*alertCase
}

// record returns a case for each failure that is present, with each problem that shows it.
func (fs *failures) record(d *Detection, problems []*Finding, isFirstPoll bool) []*alertCase {
	r := fs.newRecorder(d)
	for _, p := range problems {
		for _, condition := range p.Alerts {
			r.recordCondition(p, condition)
		}
		// A loss of ZooKeeper's quorum hides that no controller can work, and may be followed by a time without one.
		if p.Alert == alert.ZooKeeperQuorumLost.Name && !d.Snapshot.HasKRaftController() {
			hidden := cluster.AlertState{Name: alert.NoController.Name, Start: d.Snapshot.Finished}
			if f := r.extend(hidden, Culprit{Name: cluster.KeyController.String()}); f.IsRecurring {
				f.noteProblem(&p.Problem, d)
			}
		}
	}
	r.recordMasked(problems)
	r.discountAnnounced(problems)
	for id, f := range fs.all {
		// Without the ISRs, nothing shows that partitions have recovered.
		isUnknown := f.IsPresent && d.Offline == nil && (f.Alert == alert.Offline.Name || f.Alert == alert.UnderMinISR.Name)
		if !f.advance(d, r.isFound[f] || isUnknown, isFirstPoll) {
			delete(fs.all, id)
		}
	}
	if d.Offline != nil {
		fs.offline = map[string]int{}
		for c, replicas := range d.Offline {
			fs.offline[c.text()] = replicas.Count
		}
	}
	return r.cases
}

func (fs *failures) newRecorder(d *Detection) *recorder {
	if fs.all == nil {
		fs.all = map[failureKey]*failure{}
	}
	r := &recorder{failures: fs, d: d, before: map[AlertKey][]*failure{}, outages: map[string][]*failure{}, isFound: map[*failure]bool{}}
	for _, f := range fs.sorted() {
		// The clock may have been wrong.
		if f.last().End.After(d.Snapshot.Finished) || d.ignores(f.Problem) {
			delete(fs.all, f.id())
			continue
		}
		if f.IsPresent {
			r.before[f.alertKey()] = append(r.before[f.alertKey()], f)
		}
		if isStage(f.Alert) && !f.IsIndirect && !f.isOver(d.Snapshot.Finished) {
			r.outages[f.Name] = append(r.outages[f.Name], f)
		}
	}
	return r
}

// recordCondition records the failures that make one condition of a problem true.
func (r *recorder) recordCondition(p *Finding, condition cluster.AlertState) {
	var observed []Observation
	if !p.isStale && r.d.Observe != nil {
		observed = r.d.Observe(p, condition)
	}
	lacksPartitions := isStage(condition.Name) && r.d.Offline == nil
	// A poll that cannot check the whole problem may have missed some culprits.
	if p.isStale || lacksPartitions || !r.d.Sees(&p.Problem) {
		// These come last, so a culprit that this poll has seen keeps its new observation.
		for _, f := range r.before[keyOf(condition)] {
			if f.Problem == p.Key {
				observed = append(observed, Observation{Culprit: f.Culprit, Partitions: f.Partitions, Excuse: f.Excuse, IsIndirect: f.IsIndirect})
			}
		}
	}
	if len(observed) == 0 {
		observed = []Observation{{Culprit: Culprit{Name: p.Key.String()}, IsIndirect: true}}
	}
	hasDirect := slices.ContainsFunc(observed, func(o Observation) bool { return !o.IsIndirect })
	hasCase := map[*failure]bool{}
	for _, o := range observed {
		f := r.all[failureKey{condition.Name, condition.Subject, o.Culprit}.id()]
		// The most important problem comes first, and stands for any others.
		if !r.isFound[f] {
			f = r.extend(condition, o.Culprit)
			f.take(o, p.Key)
			f.noteProblem(&p.Problem, r.d)
		}
		if !hasCase[f] && (!o.IsIndirect || !hasDirect) {
			hasCase[f] = true
			r.cases = append(r.cases, &alertCase{failure: f, problem: p, own: f.ownAlert(condition, o.DelayStart, r.d.Alerts)})
		}
	}
}

// recordMasked keeps reported failures present while the partitions that were rejecting writes are offline.
func (r *recorder) recordMasked(problems []*Finding) {
	for _, f := range r.before[AlertKey{Name: alert.UnderMinISR.Name}] {
		if r.isFound[f] || !f.IsReported {
			continue
		}
		if r.d.Offline != nil {
			replicas := r.d.Offline[f.Culprit]
			f.IsMasked = replicas.Count > r.offline[f.text()] || f.IsMasked && replicas.Count == r.offline[f.text()]
			f.Problem = cmp.Or(replicas.Problem, f.Problem)
		}
		i := slices.IndexFunc(problems, func(p *Finding) bool { return p.Key == f.Problem })
		if f.IsMasked && i >= 0 {
			r.isFound[f] = true
			r.cases = append(r.cases, absentCase(f, problems[i], r.d.Alerts))
		}
	}
}

// discountAnnounced empties the occurrences that an announcement of maintenance has just ended. Otherwise one outage
// would count twice, and so as recurring, if it outlasts the maintenance.
func (r *recorder) discountAnnounced(problems []*Finding) {
	for _, p := range problems {
		if p.Excuse.Rule != cluster.RuleMaintenance {
			continue
		}
		for _, f := range r.all {
			if f.Problem == p.Key && f.IsPresent && !r.isFound[f] && !f.IsRecurring {
				f.last().Start = r.d.Snapshot.Started
			}
		}
	}
}

// extend returns a failure that is present in this poll.
func (r *recorder) extend(condition cluster.AlertState, c Culprit) *failure {
	s := r.d.Snapshot
	key := failureKey{condition.Name, condition.Subject, c}
	f := r.all[key.id()]
	if f == nil {
		f = &failure{}
		r.all[key.id()] = f
	}
	f.failureKey = key
	r.isFound[f] = true
	if !f.IsPresent {
		r.begin(f, condition)
	}
	if !f.IsPresent || f.hasVoterReturned(s) {
		f.addOccurrence(s.Started, r.d.Alerts[f.Alert].After)
	}
	return f
}

// begin is for a failure that was absent in the last poll. If it returns while its alert may still be firing, it is the
// same failure.
func (r *recorder) begin(f *failure, condition cluster.AlertState) {
	now := r.d.Snapshot.Finished
	others := r.before[f.alertKey()]
	f.HasOwnDelay = f.Subject == "" && slices.ContainsFunc(others, func(other *failure) bool { return other.IsReported })
	if !alert.MayRecur(r.d.Alerts[f.Alert]) {
		f.By = AlertKey{}
	}
	if f.isOver(now) {
		f.Began = now
		f.IsReported = false
		f.By = AlertKey{}
		// The state file of an earlier release has conditions without their culprits.
		if f.Subject != "" || !slices.ContainsFunc(others, func(other *failure) bool { return !other.IsIndirect }) {
			f.Began = condition.Start
		}
	}
	if f.Subject == "" {
		r.joinOutage(f)
	}
}

// joinOutage makes a failure as old as an outage that its culprit is already causing, unless it is a worse stage.
func (r *recorder) joinOutage(f *failure) {
	for _, outage := range r.outages[f.Name] {
		isSameFault := f.Fault == "" || f.Fault == outage.Fault
		if !isSameFault || alert.Importance(f.Alert) < alert.Importance(outage.Alert) {
			continue
		}
		// Rejected writes may show a few polls after the partitions have got a leader. Other failures need no such gap.
		if !outage.IsPresent && f.Alert != alert.UnderMinISR.Name {
			continue
		}
		if outage.Began.Before(f.Began) {
			f.Began = outage.Began
		}
		if isStage(f.Alert) {
			f.By = cmp.Or(f.By, outage.By)
		}
	}
	// Partitions that get a leader reject writes until their other replicas are back, too.
	if f.Alert == alert.UnderMinISR.Name && r.d.Offline[f.Culprit].Count < r.offline[f.text()] {
		f.By = cmp.Or(f.By, AlertKey{Name: alert.Offline.Name})
	}
}

// isOver reports whether the failure would be another one if it returned now.
func (f *failure) isOver(now time.Time) bool {
	return !f.IsPresent && !f.IsRecurring && now.Sub(f.Last) > stillFiring
}

func (f *failure) take(o Observation, problem cluster.ProblemKey) {
	f.Problem = problem
	f.Excuse = o.Excuse
	f.IsIndirect = o.IsIndirect
	f.IsMasked = false
	if !f.IsReported || o.Partitions < f.Partitions {
		f.Partitions = o.Partitions
	}
	// Only one poll shows the effect of an event.
	if o.Effect.Text != "" {
		f.Effect = o.Effect
	}
}

// ownAlert returns the alert that the present occurrence would have on a healthy cluster.
func (f *failure) ownAlert(condition cluster.AlertState, delayStart time.Time, table alert.Table) cluster.AlertState {
	start := cmp.Or(delayStart, f.last().Start)
	if f.HasOwnDelay && !f.IsIndirect && start.After(condition.Start) {
		condition.Start = start
		condition.Fires = start.Add(table[f.Alert].After)
	}
	return condition
}
