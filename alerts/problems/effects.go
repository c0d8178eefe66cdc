package problems

import (
	"fmt"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// A topic has no problem of its own in an outage or a reassignment, and neither has a group without lag. These kinds give
// them their own times in the history. An outage can have thousands, so they are made on request, and no snapshot keeps them.
const (
	kindTopicOffline    cluster.ProblemKind = "offline topic"
	kindTopicRejecting  cluster.ProblemKind = "rejecting topic"
	KindTopicReassigned cluster.ProblemKind = "reassigned topic"
	KindGroupWaiting    cluster.ProblemKind = "waiting group"
)

var effectKinds = map[cluster.ProblemKind]struct {
	subject cluster.ProblemSubject
	format  string
}{
	kindTopicOffline:    {cluster.SubjectTopic, "Topic %s has offline partitions"},
	kindTopicRejecting:  {cluster.SubjectTopic, "Topic %s is rejecting writes"},
	KindTopicReassigned: {cluster.SubjectTopic, "Topic %s is being reassigned"},
	KindGroupWaiting:    {cluster.SubjectGroup, "Consumer group %s depends on unavailable partitions"},
}

// IsEffect reports whether a kind is the effect of another problem on a topic or group.
func IsEffect(kind cluster.ProblemKind) bool { return effectKinds[kind].format != "" }

// AffectedBy is [SubjectOf] for a key that may also be that of an effect.
func AffectedBy(key cluster.ProblemKey) cluster.ProblemSubject {
	if IsEffect(key.Kind) {
		return effectKinds[key.Kind].subject
	}
	return SubjectOf(key)
}

// NewEffect returns the effect of a problem on a topic or group. The first of the cause's active alerts covers it.
func NewEffect(key cluster.ProblemKey, cause *cluster.Problem, active []cluster.AlertState) *cluster.Problem {
	p := &cluster.Problem{
		Key:      key,
		Severity: cause.Severity,
		Text:     fmt.Sprintf(effectKinds[key.Kind].format, humanize.Printable(key.Subject)),
		Observed: cause.Observed || key.Kind != KindGroupWaiting,
		Decision: cause.Decision,
	}
	if len(active) > 0 {
		p.Decision = cluster.Decision{Rule: cluster.RuleCovered, Alert: active[0].Name}
	}
	return p
}

// ShowsEnd reports whether a problem of some kind is over if a snapshot lacks it. That is true for most kinds, because
// the checks keep their problems while they cannot see.
func ShowsEnd(s *cluster.Snapshot, kind cluster.ProblemKind) bool {
	switch kind {
	case cluster.KindGroup:
		return s.Groups.OK()
	case kindTopicOffline, kindTopicRejecting:
		return cluster.KnowsISRs(s)
	case KindTopicReassigned:
		move := s.Problem(cluster.KeyReassignment)
		return move == nil || move.Observed
	case cluster.KeyVoters.Kind:
		// The loss of the quorum replaces the problem of a missing controller, which has not come back.
		return s.Quorum.OK() || s.Problem(cluster.KeyController) == nil
	default:
		return true
	}
}

// Damage is one way in which a partition is unhealthy.
type Damage struct {
	Health cluster.TopicHealth
	// Effect is the kind of problem that the topic gets. It may be empty.
	Effect cluster.ProblemKind
	// OtherCauses explain the damage if no problem of a broker does. The first that exists applies.
	OtherCauses []cluster.ProblemKey
}

var (
	unreachable     = Damage{cluster.TopicUnreachable, "", nil}
	underReplicated = Damage{cluster.TopicUnderReplicated, "", []cluster.ProblemKey{cluster.KeyReplicasLag}}
	underMinISR     = Damage{cluster.TopicUnderMinISR, kindTopicRejecting, []cluster.ProblemKey{cluster.KeyMinISR, cluster.KeyReplicasLag}}
	offline         = Damage{cluster.TopicOffline, kindTopicOffline, []cluster.ProblemKey{cluster.KeyOffline}}
)

// EachDamage reports each damage of each partition, with the brokers that may cause it. That list is reused.
func EachDamage(s *cluster.Snapshot, report func(d *Damage, topic string, suspects []int32)) {
	metadata, ok := s.Metadata.Get()
	if !ok || !cluster.KnowsISRs(s) {
		return
	}
	registered := s.RegisteredBrokers()
	buffer := make([]int32, 0, len(s.Brokers))
	for t, p := range metadata.Partitions() {
		if t.Deleting || p.State == cluster.StateUnknown {
			continue
		}
		health := p.Health(t.MinISROf(p), registered)
		if health != cluster.PartitionOffline && isSilent(s.Broker(p.Leader)) {
			report(&unreachable, t.Name, append(buffer, p.Leader))
		}
		if health != cluster.PartitionHealthy && health != cluster.PartitionUnknown {
			reportUnhealthy(t.Name, p, health, buffer, report)
		}
	}
}

func reportUnhealthy(topic string, p *cluster.Partition, health cluster.PartitionHealth, buffer []int32, report func(*Damage, string, []int32)) {
	// Without the copy, each partition would allocate its list on the heap.
	buffer = append(buffer, p.MissingReplicas()...)
	if len(buffer) > 0 {
		report(&underReplicated, topic, buffer)
	}
	switch health {
	case cluster.PartitionOffline:
		report(&offline, topic, p.Replicas)
	case cluster.PartitionUnderMinISR:
		report(&underMinISR, topic, buffer)
	}
}

func isSilent(b *cluster.Broker) bool {
	return b != nil && b.Probe.Status != cluster.BrokerUnknown && !b.Probe.Answered()
}
