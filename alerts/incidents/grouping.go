package incidents

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// maxPause is how long after its end a recurring problem or a rolling restart can continue an incident.
	maxPause = 30 * time.Minute
	// maxBreak is how long after its end any other problem can continue it, because its alerts are still firing.
	maxBreak = 5 * time.Minute
	// maxStandstill is how long an incident takes in further problems after one has started or ended.
	maxStandstill = time.Hour
	// maxGrowth is how long it does so at all, unless it is planned work.
	maxGrowth = 12 * time.Hour
	// minCrowd groups or topics that begin to fail within crowdSpread are one incident.
	minCrowd    = 3
	crowdSpread = 2 * time.Minute
	// maxLive limits the incidents of a scope that are not archived yet.
	maxLive = 200
)

// mayGrow reports whether a problem that begins at some time can still belong to an incident that goes on.
func (in *live) mayGrow(start time.Time) bool {
	if start.Sub(in.Changed) > maxStandstill {
		return false
	}
	return in.IsPlanned || start.Sub(in.Start) <= maxGrowth
}

// incidentFor returns the incident that a new finding belongs to, or nil if it needs one of its own.
func (p *pass) incidentFor(f *finding, isCrowd bool) *live {
	var sameScope []*live
	for _, in := range slices.Backward(p.live) {
		if in.Scope == f.scope {
			sameScope = append(sameScope, in)
		}
	}
	for _, in := range sameScope {
		if p.belongsTo(f, in, isCrowd) {
			return in
		}
	}
	if len(sameScope) >= maxLive {
		return sameScope[0]
	}
	return nil
}

func (p *pass) belongsTo(f *finding, in *live, isCrowd bool) bool {
	hasEnded := !in.End.IsZero()
	// An incident that is only waiting for its last alert to resolve may have ended long ago.
	if hasEnded && p.now.Sub(in.End) > maxPause {
		return false
	}
	if f.scope != ScopeCluster {
		isRecent := p.now.Sub(in.Changed) <= maxPause && in.mayGrow(f.start)
		if in.hasSubject(f) && (hasEnded || isRecent) {
			return true
		}
		isCrowd = isCrowd || len(in.Problems) >= minCrowd
		return f.scope != ScopeRisk && isCrowd && f.start.Sub(in.Start).Abs() <= crowdSpread
	}
	if !hasEnded {
		return in.mayGrow(f.start)
	}
	// Replicas that catch up belong to whatever has just ended.
	if f.onlyJoins {
		return p.now.Sub(in.End) <= maxBreak
	}
	if in.IsPlanned != p.isPlanned(f) {
		return false
	}
	if in.IsPlanned {
		return in.IsAnnounced == (f.Decision.Rule == cluster.RuleMaintenance)
	}
	return in.hasSubject(f) || p.now.Sub(in.End) <= maxBreak && in.mayGrow(f.start)
}

// hasSubject reports whether an incident has had the problem of a finding before.
func (in *live) hasSubject(f *finding) bool {
	if f.scope == ScopeGroups {
		_, found := slices.BinarySearch(in.Groups.Names, f.key.Subject)
		return found
	}
	return in.problem(f.key.ProblemKey) != nil
}

// open starts an incident.
func (p *pass) open(f *finding) *live {
	in := &live{Changed: p.now}
	in.Scope = f.scope
	in.Start = f.start
	in.OrEarlier = f.OrEarlier && f.key.Later == ""
	in.IsPlanned = true
	if slices.ContainsFunc(p.live, func(other *live) bool { return other.Scope == ScopeCluster && other.End.IsZero() }) {
		in.Baseline = p.counts
	}
	in.ID = p.newID(f.start)
	p.live = append(p.live, in)
	p.addEarlierEvents(in)
	return in
}

func (r *Record) newID(start time.Time) string {
	first := start.UTC().Format("20060102-150405")
	id := first
	for n := 2; r.hasID(id); n++ {
		id = fmt.Sprintf("%s-%d", first, n)
	}
	return id
}

func (r *Record) hasID(id string) bool {
	if slices.ContainsFunc(r.Tests, func(t recordedTest) bool { return t.Incident == id }) {
		return true
	}
	return r.archive.find(id) != nil || slices.ContainsFunc(r.live, func(in *live) bool { return in.ID == id })
}
