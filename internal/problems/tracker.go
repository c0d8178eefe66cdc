package problems

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

// finding is a problem with what only matters for its detection.
type finding struct {
	cluster.Problem

	conditions        []string // names of the alerts whose conditions are true
	objectiveSeverity string   // of alerts without a severity of their own
	// laggingSince is an earlier start for the delay of KafkaConsumerGroupLagging, or zero.
	laggingSince time.Time
	// count is compared with the alert's threshold. It is nil if the check has done that itself.
	count     *int
	partOf    cluster.ProblemKey // key of the greater problem, if Part is set
	tolerated time.Duration      // how long no action is needed, because the problem usually resolves itself
	// mayBeOld is true if the first poll has found the problem, and no recent state file shows that it is new.
	mayBeOld bool
	// update is the number of the Update that found the problem, or 0 if a later finding has replaced it.
	update   int
	restored bool             // from the state file, and not observed since
	reported *cluster.Problem // as it was last returned as started; only Text and Alert are set
}

func (p *finding) setCause(state string, err error) {
	p.State = state
	if err != nil {
		p.Detail = err.Error()
	}
}

func (p *finding) isWorseThan(old *finding) bool {
	return p.Severity < old.Severity && !p.Part || p.Rank < old.Rank
}

// How long it is normal that a controller or leaders are elected, and that a source cannot be read, for
// example while evenkeel connects to ZooKeeper again.
const (
	failoverPeriod = 10 * time.Second
	retryPeriod    = time.Minute
)

// isTolerated reports whether a problem is so new that it probably resolves itself.
func (p *finding) isTolerated(now time.Time) bool {
	return !p.mayBeOld && now.Sub(p.Since) < p.tolerated
}

// keepEffects keeps what was observed before the partitions became unreadable.
func (p *finding) keepEffects(old *finding) {
	if old.Size > p.Size {
		p.Effects = old.Effects
		p.Size = old.Size
	}
	for _, a := range old.Alerts {
		if a.Name == alert.Offline.Name || a.Name == alert.UnderMinISR.Name {
			p.conditions = append(p.conditions, a.Name)
		}
	}
}

// replaces reports whether a problem is another one than the old one with the same key: a group
// that had stalled lost messages, or ZooKeeper lost its quorum after a single server.
func (p *finding) replaces(old *finding) bool {
	if p.Key.Kind == cluster.KindGroup {
		return p.State != old.State
	}
	return p.Rank == rankEnsemble && old.Alert == alert.ZooKeeperQuorumAtRisk.Name
}

// Tracker tracks the problems of a cluster from poll to poll.
type Tracker struct {
	Table alert.Table // nil for the defaults; must not be changed
	// OnlyGroups is set for the shards that export no alerts on the cluster. If they cannot read their groups,
	// that needs an alert of its own, whatever the cause.
	OnlyGroups bool
	// Ignores reports whether the configuration turns off the problems of a subject, readable or not. It may be nil.
	Ignores  func(subject Subject, name string) bool
	Accepted config.Risks
	current  map[cluster.ProblemKey]*finding
	// published are the current problems without what episodes adds to them.
	published []cluster.Problem
	episodes  episodes
	savedAt   time.Time
	updates   int
	// last is the detector of the last snapshot, or nil before the first.
	last *detector
}

// Save returns what Restore needs. The snapshot is that of the last update.
func (ps *Tracker) Save(s *cluster.Snapshot) Saved {
	return Saved{At: s.Finished, Problems: s.Problems, Episodes: ps.episodes.save()}
}

// SaveOnly returns what Restore needs to continue a single problem, if there is one with this key.
func (ps *Tracker) SaveOnly(key cluster.ProblemKey, now time.Time) Saved {
	if p := ps.current[key]; p != nil {
		return Saved{At: now, Problems: []cluster.Problem{p.Problem}}
	}
	return Saved{}
}

// Restore restores saved problems before the first Update, so that their start is known, and also
// problems that a single poll does not show.
func (ps *Tracker) Restore(saved Saved, now time.Time) {
	if age := now.Sub(saved.At); age < 0 || age > cluster.MaxSavedAge {
		return
	}
	ps.current = map[cluster.ProblemKey]*finding{}
	ps.savedAt = saved.At
	ps.episodes.restore(saved.Episodes)
	for _, saved := range saved.Problems {
		// Its episode brings such a problem back.
		if saved.Recurrence != nil && saved.Recurrence.IsAbsent {
			continue
		}
		p := &finding{Problem: saved, restored: true}
		kindOf(p.Key).complete(&p.Problem)
		if len(p.Advice.Steps)+len(p.Advice.Warnings) == 0 {
			p.Advice = advice.FromText(p.Action, p.Steps)
		}
		if len(p.Alerts) == 0 && p.Severity != cluster.SeverityInfo {
			p.Alerts = earlierAlerts(&p.Problem)
		}
		ps.current[p.Key] = p
		ps.published = append(ps.published, p.Problem)
	}
}

// Update detects the problems of a snapshot. It returns all current problems, the most
// important first, those that started or became worse, and those that were resolved. A problem
// that the snapshot has no data for is kept, with Observed set to false, and so are its alerts.
// A recurring problem is also kept between its occurrences.
func (ps *Tracker) Update(s *cluster.Snapshot) (current, started, resolved []cluster.Problem) {
	if ps.Table == nil {
		ps.Table = alert.Defaults()
	}
	isFirstPoll := ps.last == nil
	d := detectProblems(s, ps)
	current, started, resolved = ps.follow(d)
	ps.episodes.forget(ps.ignores)
	current = withRecurring(d, current, ps.episodes.update(d, current, isFirstPoll))
	started, resolved = ps.episodes.report(current, started, resolved)
	return current, started, resolved
}

// FollowRisks is Update for the findings of risk checks, which need a tracker of their own.
func (ps *Tracker) FollowRisks(s *cluster.Snapshot, found []cluster.Problem, unchecked []cluster.ProblemKey) (current, started, ended []cluster.Problem) {
	d := &detector{snapshot: s, alerts: ps.Table, kind: &riskKind, unseenRisks: unchecked}
	for _, p := range found {
		d.add(p)
	}
	return ps.follow(d)
}

// follow compares what was detected in a snapshot with the problems so far.
func (ps *Tracker) follow(detected *detector) (current, started, resolved []cluster.Problem) {
	if ps.current == nil {
		ps.current = map[cluster.ProblemKey]*finding{}
	}
	s := detected.snapshot
	alerts := alertStates(ps.published)
	var fresh []*finding
	var none finding
	ps.updates++
	for _, p := range detected.problems {
		old, ongoing := ps.current[p.Key]
		old = cmp.Or(old, &none)
		// Information must not replace another problem with the same key.
		isDuplicate := old.update == ps.updates && len(p.conditions) == 0
		if isDuplicate || ps.ignores(p.Key) {
			continue
		}
		old.update = 0
		p.update = ps.updates
		p.Observed = true
		cluster.SetAdvice(&p.Problem, p.Advice)
		if p.Since.IsZero() {
			p.Since = s.Finished
			p.OrEarlier = ps.last == nil || !kindOf(p.Key).sees(ps.last, &p.Problem)
		}
		replaced := ongoing && p.replaces(old)
		if ongoing && !replaced {
			p.Since = old.Since
			p.OrEarlier = old.OrEarlier
		}
		p.setAlerts(ps.Table, alerts, s.Finished)
		p.mayBeOld = old.mayBeOld
		// Most replicas catch up, and a running evenkeel can wait to see that.
		waits := !s.IsSinglePoll && p.tolerated >= cluster.CatchUpPeriod
		if ps.last == nil && !waits {
			p.mayBeOld = s.Finished.Sub(ps.savedAt) >= p.tolerated
		}
		if p.isTolerated(s.Finished) {
			p.Severity = cluster.SeverityInfo
		}
		p.reported = old.reported
		if !ongoing || replaced || old.restored || p.isWorseThan(old) {
			p.reported = &cluster.Problem{Text: p.Text, Alert: p.Alert}
			fresh = append(fresh, p)
		}
		ps.current[p.Key] = p
	}
	kept, gone := ps.resolve(detected, s.Finished)
	// The order of detection is mostly sorted already, unlike that of the map.
	found := slices.DeleteFunc(slices.Clone(detected.problems), func(p *finding) bool { return p.update != ps.updates })
	// A chain of detectors would keep all snapshots in memory.
	detected.previous = nil
	ps.last = detected
	ps.published = sorted(append(found, kept...))
	return ps.published, sorted(fresh), sorted(gone)
}

// resolve returns the problems that were not detected again. It removes those that the snapshot has refuted.
func (ps *Tracker) resolve(d *detector, now time.Time) (kept, resolved []*finding) {
	for key, p := range ps.current {
		// A part keeps the severity of its own alert, but must not make the verdict worse than its greater problem does.
		if greater := ps.current[p.partOf]; p.Part && greater != nil && !greater.isTolerated(now) {
			p.Severity = max(p.Severity, greater.Severity)
		}
		if p.update == ps.updates {
			continue
		}
		switch isKept := !ps.ignores(key); {
		case isKept && p.restored && now.Sub(p.Since) < p.Lasts:
			// Nothing can refute a past event.
			p.Observed = true
		case isKept && !kindOf(key).sees(d, &p.Problem) && !ps.isDismissed(p, now):
			cluster.MarkUnchecked(&p.Problem, now, namedSubjects[SubjectOf(key)].exclusion)
		default:
			delete(ps.current, key)
			if p.reported != nil {
				p.Text = p.reported.Text
				p.Alert = p.reported.Alert
			}
			resolved = append(resolved, p)
			continue
		}
		kept = append(kept, p)
	}
	return kept, resolved
}

func (ps *Tracker) ignores(key cluster.ProblemKey) bool {
	return ps.Ignores != nil && ps.Ignores(SubjectOf(key), key.Subject)
}

// isDismissed reports whether somebody has disabled the least severe alert of a problem that has long been unchecked.
func (ps *Tracker) isDismissed(p *finding, now time.Time) bool {
	return cluster.IsLongUnchecked(&p.Problem, now) && len(p.Alerts) > 0 && ps.Table[p.Alerts[len(p.Alerts)-1].Name].Disabled
}

// sorted returns copies of problems, the most important first.
func sorted(findings []*finding) []cluster.Problem {
	slices.SortFunc(findings, compareProblems)
	all := make([]cluster.Problem, len(findings))
	for i, p := range findings {
		all[i] = p.Problem
	}
	return all
}

func compareProblems(a, b *finding) int {
	order := cmp.Or(cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Rank, b.Rank), cmp.Compare(b.Size, a.Size), a.Since.Compare(b.Since))
	switch {
	case order != 0:
		return order
	case a.Key.Kind != b.Key.Kind:
		return cmp.Compare(a.Key.Kind, b.Key.Kind)
	}
	return cmp.Or(strings.Compare(a.Key.Subject, b.Key.Subject), cmp.Compare(a.Key.Item, b.Key.Item))
}
