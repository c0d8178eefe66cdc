package lifecycle

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// A problem is recurring if the condition of its alert has held for two delays within the last six. It stays so until
// it has been absent for two delays. An occurrence counts for one delay at most, because a longer one alerts by itself.
const (
	heldDelays   = 2
	windowDelays = 6
	quietDelays  = 2
)

// KeepFiring is how long the rules keep an alert after its condition has cleared.
const KeepFiring = 5 * time.Minute

// maxRestart is the longest gap between two polls that a restart of evenkeel explains.
const maxRestart = 2 * time.Minute

// Origin is the server that an occurrence of a problem counts for. Occurrences add up only for the same origin, so
// servers that restart one after the other do not make a problem recurring.
type Origin struct {
	// Node is a broker or a KRaft controller, or cluster.NoNode.
	Node int32 `json:"node"`
	// Name is the ZooKeeper server or the subject of the problem, if there is no node.
	Name string `json:"name,omitempty"`
}

// NodeName returns the name under which a snapshot has the restarts and the maintenance of an origin.
func (o Origin) NodeName() string {
	if o.Node == cluster.NoNode {
		return o.Name
	}
	return cluster.NodeName(o.Node)
}

// episodeKey identifies the occurrences that add up.
type episodeKey struct {
	Alert   string `json:"alert"`
	Subject string `json:"subject,omitempty"`
	Origin  Origin `json:"origin"`
}

// occurrence is a period in which the condition of an alert has held. Its times are those at which polls began, because
// polls take longer during an outage.
type occurrence struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
}

// tally sums up occurrences.
type tally struct {
	Since time.Time     `json:"since"`
	Count int           `json:"count"`
	Total time.Duration `json:"total"`
}

func (t *tally) add(o occurrence) {
	t.Since = cmp.Or(t.Since, o.Start)
	t.Count++
	t.Total += o.End.Sub(o.Start)
}

// episode contains the recent occurrences of one condition.
type episode struct {
	episodeKey
	// Occurrences are sorted by time. The last one is still going on if IsPresent is true.
	Occurrences []occurrence `json:"occurrences"`
	IsPresent   bool         `json:"present,omitempty"`
	// Earlier contains the occurrences of a recurring problem that have left the window.
	Earlier tally `json:"earlier,omitzero"`
	// Firing is the alert as it began to fire, and Fired is the last poll in which it did. If the condition returns
	// while the rules still keep the alert, it goes on firing without a new delay.
	Firing cluster.AlertState `json:"firing,omitzero"`
	Fired  time.Time          `json:"fired,omitzero"`
	// Problem is nil unless the episode is recurring. It is the problem as it was last Seen.
	Problem *cluster.Problem `json:"problem,omitempty"`
	Seen    time.Time        `json:"seen,omitzero"`
	// Candidate is the problem as it was last Seen, while the present occurrence may still make the episode recurring.
	Candidate *cluster.Problem `json:"candidate,omitempty"`
	// UncheckedSince is set while a recurring problem is only present because evenkeel cannot check it.
	UncheckedSince time.Time `json:"unchecked_since,omitzero"`
}

func (e *episode) last() *occurrence { return &e.Occurrences[len(e.Occurrences)-1] }

// hasHeldEnough applies the rule for recurring problems. Occurrences that began with a planned restart do not count.
func hasHeldEnough(d *Detection, a alert.Alert, occurrences []occurrence, node string) bool {
	windowStart := d.Snapshot.Started.Add(-windowDelays * a.After)
	var total time.Duration
	for _, o := range occurrences {
		if alert.AccompaniesRestarts(a) && d.IsPlanned(node, o.Start) {
			continue
		}
		total += min(o.End.Sub(o.Start), max(o.End.Sub(windowStart), 0), a.After)
	}
	return total >= heldDelays*a.After
}

// isResumed reports whether the alert is still firing because of an earlier occurrence.
func (e *episode) isResumed() bool {
	return e.IsPresent && e.Fired.Equal(e.last().End) && e.Firing.Fires.Before(e.last().Start)
}

// hasVoterReturned reports whether a missing controller has caught up since the last poll. If it is missing again, that
// is a new occurrence, although no poll has seen the gap.
func (e *episode) hasVoterReturned(s *cluster.Snapshot) bool {
	q, _ := s.Quorum.Get()
	v := q.Voter(e.Origin.Node)
	return e.Alert == alert.QuorumAtRisk.Name && v != nil && v.Behind.Known() && v.Behind.Duration() < s.Started.Sub(e.last().End)
}

// advance counts the time since the last poll, and drops the occurrences that are too old to matter.
func (e *episode) advance(now time.Time, delay time.Duration) {
	if e.IsPresent {
		e.last().End = now
	}
	e.IsPresent = false
	for len(e.Occurrences) > 1 && now.Sub(e.Occurrences[0].End) >= windowDelays*delay {
		if e.Problem != nil {
			e.Earlier.add(e.Occurrences[0])
		}
		e.Occurrences = e.Occurrences[1:]
	}
	if e.Problem == nil && now.Sub(e.Fired) >= KeepFiring {
		e.Firing = cluster.AlertState{}
		e.Fired = time.Time{}
	}
}

// observe notes that the condition holds. The problem and the state of its alert are those of this occurrence alone.
func (e *episode) observe(p *cluster.Problem, state cluster.AlertState, d *Detection) {
	a := d.Alerts[state.Name]
	now := d.Snapshot.Started
	e.IsPresent = true
	e.Candidate = nil
	if p.Observed {
		e.UncheckedSince = time.Time{}
	} else if e.Problem != nil {
		e.UncheckedSince = cmp.Or(e.UncheckedSince, now)
	}
	isOwnAlert := !p.Part && slices.Contains(p.Alerts, state)
	switch {
	case e.Problem == nil && !state.Active && !isOwnAlert:
		// Another problem reports the condition.
		return
	case e.Problem == nil && !hasHeldEnough(d, a, e.Occurrences, e.Origin.NodeName()):
		if len(e.Occurrences) > 1 && p.Observed {
			e.Candidate = new(*p)
			e.Seen = now
		}
		if !state.Active {
			return
		}
	case e.Problem != nil && e.Problem.Key != p.Key && e.Problem.Rank < p.Rank && now.Sub(e.Seen) < quietDelays*a.After:
		// A broker that keeps failing stays the problem while its replicas catch up.
	case e.Problem != nil && !p.Observed:
		// This poll has not seen the problem.
	default:
		e.Problem = new(*p)
		e.Seen = now
	}
	e.fire(state, now)
}

// observeEnd applies the rule once more when an occurrence has ended, because the time since the last poll counts too.
func (e *episode) observeEnd(d *Detection) {
	p := e.Candidate
	e.Candidate = nil
	if p == nil || d.ignores(p.Key) || !hasHeldEnough(d, d.Alerts[e.Alert], e.Occurrences, e.Origin.NodeName()) {
		return
	}
	for _, state := range p.Alerts {
		if state.Name == e.Alert {
			e.Problem = p
			e.fire(state, d.Snapshot.Started)
		}
	}
}

// fire notes that the alert is firing, if it has done so before, has reached its delay or is recurring.
func (e *episode) fire(state cluster.AlertState, now time.Time) {
	switch {
	case !e.Fired.IsZero():
		e.Firing.Severity = cmp.Or(state.Severity, e.Firing.Severity)
		e.Firing.Active = e.Firing.Active || state.Active
	case !now.Before(state.Fires):
		e.Firing = state
	case e.Problem != nil:
		e.Firing = state
		e.Firing.Start = e.Occurrences[0].Start
		e.Firing.Fires = now
	default:
		return
	}
	e.Fired = now
}

// Episodes applies the rule for recurring problems to the results of a [Tracker], which only knows the present occurrence.
type Episodes struct {
	all map[episodeKey]*episode
	// reported contains the recurring problems of the last poll. It is nil before the first.
	reported map[cluster.ProblemKey]cluster.Problem
}

// Update adds the alerts of earlier occurrences to a result. A recurring problem is also kept between its occurrences.
func (es *Episodes) Update(d *Detection, r Result) Result {
	maps.DeleteFunc(es.all, func(_ episodeKey, e *episode) bool { return e.Problem != nil && d.ignores(e.Problem.Key) })
	early := earlyProblems(d)
	firing := es.observe(d, slices.Concat(r.Current, early))
	r.Current = withRecurring(d, r.Current, early, firing)
	r.Started, r.Resolved = es.report(r.Current, r.Started, r.Resolved)
	return r
}

// IsRecurringAt reports whether a problem is recurring at a node.
func (es *Episodes) IsRecurringAt(key cluster.ProblemKey, node int32) bool {
	for _, e := range es.all {
		if e.Origin.Node == node && e.Problem != nil && e.Problem.Key == key {
			return true
		}
	}
	return false
}

// earlyProblems returns the early findings as problems that have just started.
func earlyProblems(d *Detection) (early []cluster.Problem) {
	for _, p := range d.Early {
		p.Conditions = []string{p.Alert}
		p.Observed = true
		p.Since = d.Snapshot.Finished
		cluster.SetAdvice(&p.Problem, p.Advice)
		cluster.AddBackup(d.Snapshot, &p.Problem)
		p.setAlerts(d.Alerts, nil, d.Snapshot.Finished)
		early = append(early, p.Problem)
	}
	return early
}

// Save returns the episodes together with the result of the last update, which has ended at some time.
func (es *Episodes) Save(current []cluster.Problem, at time.Time) Saved {
	saved := Saved{At: at, Problems: current}
	for _, e := range es.sorted() {
		copied := *e
		copied.Occurrences = slices.Clone(e.Occurrences)
		saved.Episodes = append(saved.Episodes, copied)
	}
	return saved
}

// Restore restores saved episodes before the first Update.
func (es *Episodes) Restore(saved Saved, now time.Time) {
	if !saved.isRecent(now) {
		return
	}
	es.all = map[episodeKey]*episode{}
	for _, e := range saved.Episodes {
		if len(e.Occurrences) == 0 {
			continue
		}
		e.Occurrences = slices.Clone(e.Occurrences)
		// Release 0.5.0 stored a broker's release here.
		if e.Origin.Node != cluster.NoNode {
			e.Origin.Name = ""
		}
		es.all[e.episodeKey] = &e
	}
}

func (es *Episodes) sorted() []*episode {
	return slices.SortedFunc(maps.Values(es.all), func(a, b *episode) int {
		return cmp.Or(
			cmp.Compare(alert.Importance(a.Alert), alert.Importance(b.Alert)),
			strings.Compare(a.Subject, b.Subject),
			cmp.Compare(a.Origin.Node, b.Origin.Node),
			strings.Compare(a.Origin.Name, b.Origin.Name),
		)
	})
}

// observe adds the problems of a poll. It returns the episodes whose alerts fire because of earlier occurrences, by problem.
func (es *Episodes) observe(d *Detection, problems []cluster.Problem) map[cluster.ProblemKey][]*episode {
	isFirstPoll := es.reported == nil
	now := d.Snapshot.Started
	if es.all == nil {
		es.all = map[episodeKey]*episode{}
	}
	wasPresent := map[episodeKey]bool{}
	for key, e := range es.all {
		// The clock may have been wrong.
		if e.last().End.After(now) || !alert.MayRecur(d.Alerts[key.Alert]) {
			delete(es.all, key)
			continue
		}
		wasPresent[key] = e.IsPresent && !e.hasVoterReturned(d.Snapshot)
		// A longer time in which evenkeel was not running counts only if the problem is still there.
		if isFirstPoll && now.Sub(e.last().End) > maxRestart {
			e.IsPresent = false
		}
		e.advance(now, d.Alerts[key.Alert].After)
	}
	problemOf := map[episodeKey]cluster.ProblemKey{}
	for _, problem := range problems {
		p := &problem
		for _, state := range d.countedAlerts(p) {
			if !alert.MayRecur(d.Alerts[state.Name]) {
				continue
			}
			for _, from := range d.Origins(p) {
				key := episodeKey{Alert: state.Name, Subject: state.Subject, Origin: from}
				e := es.extend(key, wasPresent[key], now)
				// The most important problem comes first, and stands for any others.
				if !e.IsPresent {
					e.observe(p, state, d)
					problemOf[key] = p.Key
				}
			}
		}
	}
	for _, e := range es.all {
		if !e.IsPresent {
			e.observeEnd(d)
		}
	}
	es.expire(d)
	firing := map[cluster.ProblemKey][]*episode{}
	for _, e := range es.sorted() {
		switch {
		case e.Problem != nil:
			firing[e.Problem.Key] = append(firing[e.Problem.Key], e)
		case e.isResumed():
			firing[problemOf[e.episodeKey]] = append(firing[problemOf[e.episodeKey]], e)
		}
	}
	for _, own := range firing {
		activateFirst(own)
	}
	return firing
}

// activateFirst lets the most important alert of a recurring problem fire between its occurrences. A more severe alert
// with a shorter delay may have reported the problem so far, and has ended sooner.
func activateFirst(sorted []*episode) {
	for _, e := range sorted {
		if e.Alert == sorted[0].Alert && !e.IsPresent {
			e.Firing.Active = true
		}
	}
}

// countedAlerts returns the alerts whose time a problem adds to. A loss of ZooKeeper's quorum hides that no controller
// can work, and may be followed by a time without one.
func (d *Detection) countedAlerts(p *cluster.Problem) []cluster.AlertState {
	if p.Alert == alert.ZooKeeperQuorumLost.Name && !d.Snapshot.HasKRaftController() {
		return append(slices.Clip(p.Alerts), cluster.AlertState{Name: alert.NoController.Name})
	}
	return p.Alerts
}

// extend returns an episode whose last occurrence lasts until now.
func (es *Episodes) extend(key episodeKey, wasPresent bool, now time.Time) *episode {
	e := es.all[key]
	if e == nil {
		e = &episode{episodeKey: key}
		es.all[key] = e
	}
	if !wasPresent && !e.IsPresent {
		e.Occurrences = append(e.Occurrences, occurrence{Start: now})
	}
	e.last().End = now
	return e
}

// expire ends the recurring problems that are known to have stayed away, and forgets old episodes.
func (es *Episodes) expire(d *Detection) {
	now := d.Snapshot.Started
	for key, e := range es.all {
		// A time in which evenkeel could not check a recurring problem counts only if the problem is still there.
		if !e.IsPresent && !e.UncheckedSince.IsZero() {
			e.last().End = e.UncheckedSince
			e.UncheckedSince = time.Time{}
		}
		delay := d.Alerts[key.Alert].After
		absence := now.Sub(e.last().End)
		if absence < quietDelays*delay {
			continue
		}
		if e.Problem != nil && !d.Sees(e.Problem) {
			continue
		}
		e.Problem = nil
		e.Earlier = tally{}
		// An outage that has alerted by itself is over now. The next one may be part of another rolling restart.
		e.Occurrences = slices.DeleteFunc(e.Occurrences, func(o occurrence) bool { return o.End.Sub(o.Start) >= delay })
		if len(e.Occurrences) == 0 || absence >= windowDelays*delay {
			delete(es.all, key)
		}
	}
}
