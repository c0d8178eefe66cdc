package incidents

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/alerts/problems/groups"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// A topic has no problem of its own in an outage or a reassignment, and neither has a group without lag. These kinds give
// them their own times in the record.
const (
	kindTopicOffline    cluster.ProblemKind = "offline topic"
	kindTopicRejecting  cluster.ProblemKind = "rejecting topic"
	kindTopicReassigned cluster.ProblemKind = "reassigned topic"
	kindGroupWaiting    cluster.ProblemKind = "waiting group"
)

var effectKinds = map[cluster.ProblemKind]struct {
	subject cluster.ProblemSubject
	format  string
}{
	kindTopicOffline:    {cluster.SubjectTopic, "Topic %s has offline partitions"},
	kindTopicRejecting:  {cluster.SubjectTopic, "Topic %s is rejecting writes"},
	kindTopicReassigned: {cluster.SubjectTopic, "Topic %s is being reassigned"},
	kindGroupWaiting:    {cluster.SubjectGroup, "Consumer group %s depends on unavailable partitions"},
}

func isEffectKind(kind cluster.ProblemKind) bool { return effectKinds[kind].format != "" }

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
	e.attributePartitions()
	if cause := e.byKey[cluster.KeyReassignment]; cause != nil && cause.Observed {
		for _, topic := range movedTopics(p.s) {
			e.effect(kindTopicReassigned, topic, cause)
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
			e.effect(kindGroupWaiting, name, cause)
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

func (e *effects) attributePartitions() {
	metadata, ok := e.s.Metadata.Get()
	if !ok || !cluster.KnowsISRs(e.s) || len(e.byKey) == 0 {
		return
	}
	registered := e.s.RegisteredBrokers()
	for t, partition := range metadata.Partitions() {
		if !t.Deleting && partition.State != cluster.StateUnknown {
			e.attributePartition(t, partition, partition.Health(t.MinISROf(partition), registered))
		}
	}
}

func (e *effects) attributePartition(t *cluster.Topic, p *cluster.Partition, health cluster.PartitionHealth) {
	if cause := e.byBroker[p.Leader]; cause != nil && health != cluster.PartitionOffline && e.isSilent(p.Leader) {
		cause.peaks.UnreachablePartitions++
	}
	if health == cluster.PartitionHealthy || health == cluster.PartitionUnknown {
		return
	}
	missing := p.MissingReplicas()
	if cause := e.causeOf(missing, cluster.KeyReplicasLag); cause != nil && len(missing) > 0 {
		cause.peaks.UnderReplicatedPartitions++
	}
	switch health {
	case cluster.PartitionOffline:
		if cause := e.causeOf(p.Replicas, cluster.KeyOffline); cause != nil {
			cause.peaks.OfflinePartitions++
			e.effect(kindTopicOffline, t.Name, cause).peaks.OfflinePartitions++
		}
	case cluster.PartitionUnderMinISR:
		if cause := e.causeOf(missing, cluster.KeyMinISR, cluster.KeyReplicasLag); cause != nil {
			cause.peaks.UnderMinISRPartitions++
			e.effect(kindTopicRejecting, t.Name, cause).peaks.UnderMinISRPartitions++
		}
	}
}

func (e *effects) isSilent(id int32) bool {
	b := e.s.Broker(id)
	return b != nil && b.Probe.Status != cluster.BrokerUnknown && !b.Probe.Answered()
}

// causeOf returns the last finding of some brokers, or else the first that exists of some keys, or nil.
func (e *effects) causeOf(brokers []int32, keys ...cluster.ProblemKey) (cause *finding) {
	for _, id := range brokers {
		cause = later(cause, e.byBroker[id])
	}
	for _, key := range keys {
		cause = cmp.Or(cause, e.byKey[key])
	}
	return cause
}

// effect returns the finding for an effect on a topic or group. The alert of its last cause covers it.
func (e *effects) effect(kind cluster.ProblemKind, name string, cause *finding) *finding {
	key := cluster.ProblemKey{Kind: kind, Subject: name}
	earlier := e.found[key]
	if earlier != nil && !cause.start.After(earlier.cause.start) {
		return earlier
	}
	p := &cluster.Problem{
		Key:       key,
		Severity:  cause.Severity,
		Text:      fmt.Sprintf(effectKinds[kind].format, humanize.Printable(name)),
		Observed:  cause.Observed || kind != kindGroupWaiting,
		OrEarlier: cause.OrEarlier && e.members[cause.key] == nil,
		Decision:  cause.Decision,
	}
	if len(cause.alerts) > 0 {
		p.Decision = cluster.Decision{Rule: cluster.RuleCovered, Alert: cause.alerts[0].Name}
	}
	f := newFinding(p, e.now)
	f.cause = cause
	if earlier != nil {
		f.peaks = earlier.peaks
	}
	if kind != kindTopicReassigned {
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
