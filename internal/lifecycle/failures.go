package lifecycle

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// stillFiring is how long Alertmanager may keep an alert after its last poll. It includes a scrape and an evaluation.
const stillFiring = KeepFiring + 30*time.Second

// Culprit is something that makes the condition of an alert true.
type Culprit struct {
	// Name is the same in all problems and instances, such as "broker 2" or "topic orders".
	Name string `json:"name"`
	// Node is empty unless it is a broker or a controller.
	Node string `json:"node,omitempty"`
	// Fault distinguishes the ways in which it can fail. A broker also counts without one, so that its failure goes on
	// while it stops, starts and catches up.
	Fault string `json:"fault,omitempty"`
}

// Blame is the share that a culprit has in a problem.
type Blame struct {
	Culprit
	// Effect may be empty.
	Effect cluster.Effect
	// Partitions counts those that are offline or reject writes because of the culprit.
	Partitions int
	// DelayStart replaces the time at which the culprit was first seen, unless it is zero.
	DelayStart time.Time
	// IsExcused is true if the delay is running, but no alert is wanted.
	IsExcused bool
}

type failureKey struct {
	Alert string `json:"alert"`
	Culprit
}

// failure is the condition of one alert, caused by one culprit. It outlasts the problems that show it.
type failure struct {
	failureKey
	Problem cluster.ProblemKey `json:"problem"`
	Effect  cluster.Effect     `json:"effect,omitzero"`
	// Partitions is that of the last blame. Once the failure has been reported, it can only fall.
	Partitions int `json:"partitions,omitempty"`
	// Began is compared with the times at which alerts have fired.
	Began time.Time `json:"began"`
	// Occurrences are sorted by time. The last one is still going on if IsPresent is true.
	Occurrences []occurrence `json:"occurrences"`
	IsPresent   bool         `json:"present,omitempty"`
	IsRecurring bool         `json:"recurring,omitempty"`
	IsExcused   bool         `json:"excused,omitempty"`
	// IsReported is true once any alert has fired for the failure.
	IsReported bool `json:"reported,omitempty"`
	// Report is zero unless an alert was added for the failure, and has fired.
	Report report `json:"report,omitzero"`
}

func (f *failure) last() *occurrence { return &f.Occurrences[len(f.Occurrences)-1] }

// isOver reports whether the failure would be another one if it returned now.
func (f *failure) isOver(delay time.Duration, now time.Time) bool {
	absence := now.Sub(f.last().End)
	if f.IsRecurring {
		absence -= quietDelays * delay
	}
	return !f.IsPresent && absence > stillFiring
}

// isOngoing is also true between the occurrences of a recurring failure.
func (f *failure) isOngoing(delay time.Duration, now time.Time) bool {
	if f.IsRecurring {
		return now.Sub(f.last().End) < quietDelays*delay
	}
	return f.IsPresent
}

// Failures applies the rule that an alert replaces only what had begun before it fired. It follows the culprits of each
// alert, and adds alerts for those that nobody has been notified of.
type Failures struct {
	all   map[failureKey]*failure
	fired map[AlertKey]firing
}

// Start returns since when a culprit has been causing an alert's condition, or zero if it did not in the last update.
func (fs *Failures) Start(a *alert.Alert, c Culprit) time.Time {
	if f := fs.all[failureKey{a.Name, c}]; f != nil && f.IsPresent {
		return f.last().Start
	}
	return time.Time{}
}

// IsReported reports whether an alert has fired for a culprit's failure, and that is not over yet.
func (fs *Failures) IsReported(a alert.Alert, c Culprit, now time.Time) bool {
	f := fs.all[failureKey{a.Name, c}]
	return f != nil && f.IsReported && !f.isOver(a.After, now)
}

// Update returns the current problems with the alerts for later failures. The tracker must have been updated with the
// same detection.
func (fs *Failures) Update(d *Detection, t *Tracker, current []cluster.Problem) []cluster.Problem {
	if fs.all == nil {
		fs.all = map[failureKey]*failure{}
		fs.fired = map[AlertKey]firing{}
	}
	now := d.Snapshot.Finished
	maps.DeleteFunc(fs.all, func(_ failureKey, f *failure) bool {
		delay := d.Alerts[f.Alert].After
		isExpired := f.isOver(delay, now) && now.Sub(f.last().End) >= windowDelays*delay
		// The clock may have been wrong.
		return isExpired || f.last().Start.After(now)
	})
	fs.observe(d, t)
	return fs.addReports(d, t, current)
}

// observe notes which failures are present. A failure stays as it is while its problem cannot be checked.
func (fs *Failures) observe(d *Detection, t *Tracker) {
	before := fs.summarize()
	isFound := map[failureKey]bool{}
	for i := range t.published {
		p := t.current[t.published[i].Key]
		for _, state := range p.Alerts {
			if p.update != t.updates || reportsEveryCulprit(state, d.Alerts) {
				continue
			}
			for _, blame := range d.Blame(p, state) {
				key := failureKey{state.Name, blame.Culprit}
				if isFound[key] {
					continue
				}
				isFound[key] = true
				// The state file of an earlier release has alerts without their culprits.
				start := cmp.Or(blame.DelayStart, d.Snapshot.Finished)
				if !before.isCaused[state.Name] {
					start = state.Start
				}
				fs.begin(d, key, start, before).take(blame, p.Key)
			}
		}
	}
	for key, f := range fs.all {
		if f.IsPresent {
			f.advance(d)
			f.IsPresent = isFound[key] || f.isUnchecked(d, t)
		} else if d.IsMasked(f.Culprit) {
			f.last().End = d.Snapshot.Finished
		}
	}
}

// summary describes the failures of the last poll.
type summary struct {
	// isCaused and lastCaused are whether and when each alert had a culprit.
	isCaused   map[string]bool
	lastCaused map[string]time.Time
	// outages contains the present failures with one of the outageAlerts, by the name of their culprit.
	outages map[string][]*failure
}

func (fs *Failures) summarize() summary {
	s := summary{map[string]bool{}, map[string]time.Time{}, map[string][]*failure{}}
	for _, f := range fs.all {
		s.isCaused[f.Alert] = s.isCaused[f.Alert] || f.IsPresent
		if f.last().End.After(s.lastCaused[f.Alert]) {
			s.lastCaused[f.Alert] = f.last().End
		}
		if f.IsPresent && slices.Contains(outageAlerts, f.Alert) {
			s.outages[f.Name] = append(s.outages[f.Name], f)
		}
	}
	return s
}

// outageAlerts follow each other while one outage of a broker spreads and recedes.
var outageAlerts = []string{alert.Offline.Name, alert.UnderMinISR.Name, alert.ManyBrokersDown.Name}

// stateAlerts are about one state of the whole cluster, whichever problem describes it.
var stateAlerts = []string{alert.MetadataLost.Name, alert.ClusterUnreachable.Name, alert.ZooKeeperQuorumLost.Name, alert.StatusUnknown.Name}

// reportsEveryCulprit is true for an active alert that cannot have a second failure.
func reportsEveryCulprit(state cluster.AlertState, table alert.Table) bool {
	if !state.Active {
		return false
	}
	return table[state.Name].Label != "" || slices.Contains(stateAlerts, state.Name)
}

// begin returns a failure that is present. If its culprit is already causing an outage, it is a part of that.
func (fs *Failures) begin(d *Detection, key failureKey, start time.Time, before summary) *failure {
	f := fs.all[key]
	switch {
	case f == nil:
		f = &failure{failureKey: key, Began: start}
	case f.IsPresent:
		return f
	case fs.isFiring(AlertKey{Name: key.Alert}) && f.last().End.Equal(before.lastCaused[key.Alert]):
		// Nothing else has caused the alert since, so it is still firing for this failure.
	case f.isOver(d.Alerts[key.Alert].After, d.Snapshot.Finished):
		f = &failure{failureKey: key, Began: start, Occurrences: f.Occurrences}
	}
	for _, outage := range before.outages[key.Name] {
		isSameFault := key.Fault == "" || key.Fault == outage.Fault
		if isSameFault && outage.Began.Before(f.Began) {
			f.Began = outage.Began
		}
	}
	f.IsPresent = true
	f.Occurrences = append(f.Occurrences, occurrence{Start: start})
	fs.all[key] = f
	return f
}

func (f *failure) take(blame Blame, problem cluster.ProblemKey) {
	f.Problem = problem
	f.IsExcused = blame.IsExcused
	f.last().Start = cmp.Or(blame.DelayStart, f.last().Start)
	if !f.IsReported || blame.Partitions < f.Partitions {
		f.Partitions = blame.Partitions
	}
	// Only one poll shows the effect of an event.
	if blame.Effect.Text != "" {
		f.Effect = blame.Effect
	}
}

// advance counts the time since the last poll, and applies the rule for recurring problems.
func (f *failure) advance(d *Detection) {
	a := d.Alerts[f.Alert]
	now := d.Snapshot.Finished
	f.last().End = now
	f.Occurrences = slices.DeleteFunc(f.Occurrences, func(o occurrence) bool { return now.Sub(o.End) > windowDelays*a.After })
	if alert.MayRecur(a) && !f.IsRecurring {
		f.IsRecurring = hasHeldEnough(d, a, f.Occurrences, f.Node)
	}
}

// isUnchecked reports whether the failure's problem still has its alert, and the poll may lack some of its culprits.
func (f *failure) isUnchecked(d *Detection, t *Tracker) bool {
	p := t.current[f.Problem]
	if p == nil || !slices.ContainsFunc(p.Alerts, func(a cluster.AlertState) bool { return a.Name == f.Alert }) {
		return false
	}
	lacksPartitions := slices.Contains(outageAlerts, f.Alert) && !cluster.KnowsISRs(d.Snapshot)
	return lacksPartitions || p.update != t.updates || !d.Sees(&p.Problem)
}

func (fs *Failures) sorted() []*failure {
	return slices.SortedFunc(maps.Values(fs.all), func(a, b *failure) int {
		return cmp.Or(cmp.Compare(a.Alert, b.Alert), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Fault, b.Fault))
	})
}

// Save adds the failures to saved problems. It removes the alerts that Update has added, which no other stage and no
// earlier release may take for its own.
func (fs *Failures) Save(saved *Saved) {
	saved.Problems = slices.Clone(saved.Problems)
	for i := range saved.Problems {
		p := &saved.Problems[i]
		p.Alerts = slices.DeleteFunc(slices.Clone(p.Alerts), func(a cluster.AlertState) bool { return a.Later != nil })
	}
	for _, f := range fs.sorted() {
		copied := *f
		copied.Occurrences = slices.Clone(f.Occurrences)
		saved.Failures = append(saved.Failures, copied)
	}
	saved.Fired = slices.SortedFunc(maps.Values(fs.fired), func(a, b firing) int { return compareKeys(a.AlertKey, b.AlertKey) })
}

// Restore restores saved failures before the first Update.
func (fs *Failures) Restore(saved Saved, now time.Time) {
	if !saved.isRecent(now) {
		return
	}
	fs.all = map[failureKey]*failure{}
	fs.fired = map[AlertKey]firing{}
	for _, f := range saved.Failures {
		if len(f.Occurrences) > 0 {
			f.Occurrences = slices.Clone(f.Occurrences)
			fs.all[f.failureKey] = &f
		}
	}
	for _, f := range saved.Fired {
		fs.fired[f.AlertKey] = f
	}
}
