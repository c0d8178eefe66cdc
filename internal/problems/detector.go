package problems

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

// detector finds the problems of one snapshot.
type detector struct {
	snapshot *cluster.Snapshot
	// metadata is nil if it could not be read.
	metadata *cluster.TopicMetadata
	alerts   alert.Table
	accepted config.Risks
	// kind is the one that is being checked.
	kind     *kind
	problems []*finding
	// early contains the problems that are too new to be shown. Their time counts if they keep coming back.
	early []cluster.Problem
	// before contains the problems of the last poll, and previous is its detector. That is nil in the first poll.
	before   map[cluster.ProblemKey]*finding
	previous *detector

	onlyGroups  bool // see Tracker.OnlyGroups
	impacts     *impacts
	brokers     int // with replicas
	brokersDown cluster.Names
	filling     []fillingDisk
	lacksGroup  func(name string) bool
	unseenRisks []cluster.ProblemKey
}

func detectProblems(s *cluster.Snapshot, ps *Tracker) *detector {
	d := &detector{snapshot: s, alerts: ps.Table, accepted: ps.Accepted, onlyGroups: ps.OnlyGroups, before: ps.current, previous: ps.last}
	d.metadata, _ = s.Metadata.Get()
	d.lacksGroup = cluster.MissingGroups(s)
	d.countBrokers()
	d.impacts = newImpacts(d)
	var found []*kind
	for i := range kinds {
		before := len(d.problems)
		d.kind = &kinds[i]
		d.kind.check(d)
		if len(d.problems) > before {
			found = append(found, d.kind)
		}
	}
	for _, k := range found {
		for _, rule := range k.inhibitions {
			d.inhibit(k.name, rule)
		}
	}
	d.relateStoppedGroups()
	d.addStartOrders()
	return d
}

// exceeds reports whether a value exceeds the threshold of an alert, if it has one.
func (d *detector) exceeds(a *alert.Alert, value float64) bool {
	return alert.Exceeds(d.alerts[a.Name], value)
}

// isOngoing reports whether the last poll had a problem.
func (d *detector) isOngoing(key cluster.ProblemKey) bool { return d.before[key] != nil }

// find returns a problem that an earlier check has added, or nil.
func (d *detector) find(key cluster.ProblemKey) *finding {
	if i := slices.IndexFunc(d.problems, func(p *finding) bool { return p.Key == key }); i >= 0 {
		return d.problems[i]
	}
	return nil
}

// alertStart returns when the condition of an alert without a subject began, or zero if it was false in the last poll.
func (d *detector) alertStart(a *alert.Alert) time.Time {
	for _, p := range d.before {
		for _, state := range p.Alerts {
			if state.Name == a.Name && state.Start.Before(d.snapshot.Finished) {
				return state.Start
			}
		}
	}
	return time.Time{}
}

func (d *detector) add(p cluster.Problem) *finding { return d.addFinding(finding{Problem: p}) }

// addFinding adds a problem of the kind that is being checked, which completes it. It causes its alert, unless its
// severity is SeverityInfo.
func (d *detector) addFinding(p finding) *finding {
	d.kind.complete(&p.Problem)
	isBelowThreshold := p.count != nil && !alert.Exceeds(d.alerts[p.Alert], float64(*p.count))
	if p.Severity != cluster.SeverityInfo && !isBelowThreshold {
		p.conditions = append(p.conditions, p.Alert)
	}
	slices.Sort(p.conditions)
	p.conditions = slices.DeleteFunc(slices.Compact(p.conditions), func(name string) bool { return d.alerts[name].Disabled })
	d.problems = append(d.problems, &p)
	return &p
}

// addEarly adds a problem of the kind that is being checked to the early ones.
func (d *detector) addEarly(p finding) {
	d.kind.complete(&p.Problem)
	p.conditions = []string{p.Alert}
	p.Observed = true
	cluster.SetAdvice(&p.Problem, p.Advice)
	p.Since = d.snapshot.Finished
	p.setAlerts(d.alerts, nil, d.snapshot.Finished)
	d.early = append(d.early, p.Problem)
}

// addWithImpact adds a problem with the effects that are assigned to its key. Effects on clients have
// alerts of their own.
func (d *detector) addWithImpact(p finding) *finding {
	d.kind.complete(&p.Problem)
	i := d.impacts.of(p.Key)
	p.Effects = append(i.effects(), p.Effects...)
	p.Size = i.size()
	if old := d.before[p.Key]; old != nil && !d.partitionsKnown() {
		p.keepEffects(old)
	}
	if i.offline.Count > i.accepted && d.exceeds(alert.Offline, float64(d.snapshot.Summary.Offline)) {
		p.conditions = append(p.conditions, alert.Offline.Name)
	}
	if i.underMinISR.Count > 0 && d.exceeds(alert.UnderMinISR, float64(max(d.snapshot.Summary.UnderMinISR, i.underMinISR.Count))) {
		p.conditions = append(p.conditions, alert.UnderMinISR.Name)
	}
	return d.addFinding(p)
}

func (d *detector) partitionsKnown() bool {
	s := d.snapshot.Summary
	return s != nil && s.StatesKnown && s.RegistryKnown
}
