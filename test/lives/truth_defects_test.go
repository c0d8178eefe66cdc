package lives

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// defectTruth contains what is broken, whether or not it deserves an alert.
type defectTruth struct {
	// present contains the description of each defect.
	present map[string]bool
	// changed is when a defect last began or ended.
	changed time.Time
	// noticed is the latest time at which evenkeel may first see the newest defect.
	noticed time.Time
	// electable is the same for the newest preferred leader that is in sync, but does not lead.
	electable time.Time
	// awaitsElection contains the partitions that have such a preferred leader.
	awaitsElection map[*partition]bool
	// nodes contains the last failure of each node, including breaks that are shorter than relapsePeriod.
	nodes map[node]period
}

func (t *truth) observeDefects() {
	d := &t.defects
	now := time.Now()
	before := d.present
	d.present = map[string]bool{}
	add := func(isPresent bool, what ...any) {
		if isPresent {
			d.present[fmt.Sprintln(what...)] = true
		}
	}
	for _, n := range slices.Concat(t.roles()...) {
		for kind, isPresent := range t.defectsOf(n) {
			add(isPresent, t.nameOf(n), kind)
			if isPresent {
				d.noteFailure(n)
			}
		}
	}
	awaited := d.awaitsElection
	d.awaitsElection = map[*partition]bool{}
	for p := range t.Partitions() {
		d.awaitsElection[p] = p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0])
		if d.awaitsElection[p] && !awaited[p] {
			d.electable = now.Add(time.Minute + t.settings.interval)
		}
		for _, id := range p.Replicas {
			add(!slices.Contains(p.ISR, id), p.Topic.Name, p.ID, "lacks", id)
			// A link that has broken while its follower was down only fails when the follower returns.
			add(t.failsToFetch(p, t.Brokers[id]), p.Topic.Name, p.ID, "cannot be fetched by", id)
		}
		add(t.IsUnderMinISR(p), p.Topic.Name, "rejects writes")
		add(t.IsUnderMinISR(p) && len(p.Replicas) < p.Topic.MinISR, p.Topic.Name, "has too few replicas")
		add(p.Leader != p.Replicas[0], p.Topic.Name, "is not led by", p.Replicas[0])
	}
	for request := range t.Failures {
		add(true, request, "fails")
	}
	// Each of these is a cause of its own for EvenkeelDegraded.
	add(t.hasUnmatchedObjective(), "no topic for the objective", t.settings.traffic.topic)
	add(t.cannotElect(), "automatic elections cannot work")
	if !maps.Equal(before, d.present) {
		d.changed = now
	}
	for what := range d.present {
		if !before[what] {
			d.noticed = now.Add(time.Minute + t.settings.interval)
		}
	}
	// evenkeel cannot know when something began that it could not read at the time.
	isUnread := t.isObstructed() || t.isUnwatched || t.hides(underMinISR) || t.refuses()
	mayBeOutdated := time.Since(t.reconfigured) < settingsAge || time.Since(t.configsDenied) < settingsAge
	if isUnread || mayBeOutdated || t.electedUnclean.Equal(now) {
		d.noticed = now.Add(time.Minute + t.settings.interval)
	}
}

// failsToFetch reports whether a running follower cannot reach the leader of a partition.
func (t *truth) failsToFetch(p *partition, follower *broker) bool {
	if !t.HasLeader(p) || p.Leader == follower.ID || !follower.Serves() {
		return false
	}
	leader := t.Brokers[p.Leader]
	return leader.IsIsolated || leader.CutFrom == follower || follower.CutFrom == leader
}

func (t *truth) defectsOf(n node) map[string]bool {
	b := n.broker
	if b == nil {
		return map[string]bool{"down": !n.runs()}
	}
	return map[string]bool{
		"down":        !b.Serves(),
		"unreachable": !b.IsReachable(),
		"out of sync": t.hasLaggingReplica(b),
		"isolated":    b.IsIsolated,
		"not leading": b.RefusesToLead,
		"cut link":    b.CutFrom != nil || slices.ContainsFunc(t.Brokers, func(other *broker) bool { return other.CutFrom == b }),
		"failed disk": slices.ContainsFunc(b.Disks, func(d *disk) bool { return d.HasFailed }),
	}
}

func (d *defectTruth) noteFailure(n node) {
	last := d.nodes[n]
	if time.Since(last.end) > relapsePeriod {
		last.start = time.Now()
	}
	last.end = time.Now()
	d.nodes[n] = last
}

// isCausedBy reports whether a node has a part in a fault.
func (f *fault) isCausedBy(n node) bool {
	if n.voter != nil {
		return f.voter == n.voter
	}
	if len(f.culprits) == 0 {
		return f.broker == n.broker
	}
	return slices.Contains(f.culprits, n.broker)
}

// blameLeader adds the last in-sync replicas of an offline partition to the culprits of a fault.
func (t *truth) blameLeader(f *fault, p *partition) {
	for _, id := range p.ISR {
		if !t.IsOnline(p, id) {
			f.culprits = append(f.culprits, t.Brokers[id])
		}
	}
}

// blameFollower adds the broker that keeps a follower out of sync to the culprits of a fault.
func (t *truth) blameFollower(f *fault, p *partition, follower *broker) {
	leader := t.Brokers[p.Leader]
	hasOwnFault := follower.Lags || !follower.Serves()
	wasFirst := t.defects.nodes[node{broker: follower}].start.Before(t.defects.nodes[node{broker: leader}].start)
	switch {
	case slices.Contains(p.ISR, follower.ID):
	case hasOwnFault && wasFirst:
		// No response shows that a follower which had already failed cannot reach its leader either.
		f.culprits = append(f.culprits, follower)
	case leader.IsIsolated:
		f.culprits = append(f.culprits, leader)
	default:
		f.culprits = append(f.culprits, follower)
	}
}
