package incidents

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/alerts/problems/groups"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// effects attributes the unhealthy partitions of a poll to the findings that cause them.
type effects struct {
	*pass
	// byBroker and byKey contain the finding that has begun last.
	byBroker map[int32]*finding
	byKey    map[cluster.ProblemKey]*finding
	found    map[cluster.ProblemKey]*finding
}

// addEffects sets the peaks and the causes of the findings, and adds one for each topic or group that they affect.
func (p *pass) addEffects(all []*finding) []*finding {
	e := effects{pass: p, byBroker: map[int32]*finding{}, byKey: map[cluster.ProblemKey]*finding{}, found: map[cluster.ProblemKey]*finding{}}
	for _, f := range all {
		if f.scope == ScopeCluster || f.scope == scopeReassignment {
			e.addCause(f)
		}
	}
	e.attributeGroups(all)
	if len(e.byKey) > 0 {
		problems.EachDamage(p.s, e.attributeDamage)
	}
	if cause := e.byKey[cluster.KeyReassignment]; cause != nil && cause.Observed {
		for _, topic := range movedTopics(p.s) {
			e.effect(problems.KindTopicReassigned, topic, cause)
		}
	}
	return append(all, slices.SortedFunc(maps.Values(e.found), func(a, b *finding) int { return compareKeys(a.key, b.key) })...)
}

func (e *effects) addCause(f *finding) {
	if f.IsAbsent() {
		return
	}
	e.byKey[f.Key] = later(e.byKey[f.Key], f)
	// A slow broker or a filling disk takes no replica out of service.
	if f.Size == 0 && f.Key.Kind != cluster.KindBroker {
		return
	}
	for _, id := range f.Brokers {
		e.byBroker[id] = later(e.byBroker[id], f)
	}
}

// later returns the finding that has begun last, or else the first. Either may be nil.
func later(a, b *finding) *finding {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	if b.start.After(a.start) {
		return b
	}
	return a
}

// attributeGroups counts the lag of the groups, and names the outage that they are waiting for.
func (e *effects) attributeGroups(all []*finding) {
	outages := map[string]*cluster.Problem{}
	for i := range e.s.Problems {
		if e.s.Problems[i].IsAbsent() {
			continue
		}
		for _, name := range e.s.Problems[i].WaitingGroups {
			outages[name] = &e.s.Problems[i]
		}
	}
	metadata, hasMetadata := e.s.Metadata.Get()
	for _, f := range all {
		if f.group == nil {
			continue
		}
		if outage := outages[f.Key.Subject]; outage != nil {
			f.outage = e.outageTitle(outage)
			// Only the first shard records the outage itself.
			f.cause = e.byKey[outage.Key]
			delete(outages, f.Key.Subject)
		}
		if hasMetadata {
			f.peaks.LagMessages, _ = groups.WaitingMessages(f.group, metadata)
		}
		if f.group.LagTime.Known() {
			f.peaks.LagSeconds = f.group.LagTime.Duration().Round(time.Second).Seconds()
		}
	}
	for name, outage := range outages {
		if cause := e.byKey[outage.Key]; cause != nil {
			e.effect(problems.KindGroupWaiting, name, cause)
		}
	}
}

// outageTitle names the larger problem if the cause of an outage is a part of one.
func (p *pass) outageTitle(cause *cluster.Problem) string {
	if cause.Part {
		cause = cmp.Or(p.s.Problem(cause.PartOf), cause)
	}
	return cmp.Or(cause.Steady.Text, cause.Text)
}

var onePartition = [...]Peaks{
	cluster.TopicOffline:         {OfflinePartitions: 1},
	cluster.TopicUnderMinISR:     {UnderMinISRPartitions: 1},
	cluster.TopicUnreachable:     {UnreachablePartitions: 1},
	cluster.TopicUnderReplicated: {UnderReplicatedPartitions: 1},
}

// attributeDamage counts a partition for the last finding that has affected it.
func (e *effects) attributeDamage(d *problems.Damage, topic string, suspects []int32) {
	var cause *finding
	for _, id := range suspects {
		cause = later(cause, e.byBroker[id])
	}
	for _, key := range d.OtherCauses {
		cause = cmp.Or(cause, e.byKey[key])
	}
	if cause == nil {
		return
	}
	cause.peaks.addPartitions(onePartition[d.Health])
	if d.Effect != "" {
		e.effect(d.Effect, topic, cause).peaks.addPartitions(onePartition[d.Health])
	}
}

// effect returns the finding for an effect on a topic or group, which belongs to its last cause.
func (e *effects) effect(kind cluster.ProblemKind, name string, cause *finding) *finding {
	key := cluster.ProblemKey{Kind: kind, Subject: name}
	earlier := e.found[key]
	if earlier != nil && !cause.start.After(earlier.cause.start) {
		return earlier
	}
	f := newFinding(problems.NewEffect(key, cause.Problem, cause.alerts), e.now)
	f.OrEarlier = cause.OrEarlier && e.members[cause.key] == nil
	f.cause = cause
	if earlier != nil {
		f.peaks = earlier.peaks
	}
	if kind != problems.KindTopicReassigned {
		f.outage = e.outageTitle(cause.Problem)
	}
	e.found[key] = f
	return f
}

func movedTopics(s *cluster.Snapshot) (topics []string) {
	for i := range s.Reassignments {
		if move := &s.Reassignments[i]; !move.IsIgnored {
			topics = append(topics, move.Topic)
		}
	}
	return slices.Compact(topics)
}
