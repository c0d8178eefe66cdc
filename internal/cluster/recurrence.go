package cluster

import (
	"fmt"
	"slices"
)

// NoNode stands for the whole cluster where the ID of a broker or a KRaft controller is expected.
const NoNode int32 = -1

// Recurrence describes a problem that keeps coming back.
type Recurrence struct {
	// IsAbsent is true between two occurrences.
	IsAbsent bool `json:"absent,omitempty"`
	// Nodes are the brokers or KRaft controllers at which the problem keeps occurring.
	Nodes []int32 `json:"nodes,omitempty"`
}

// IsPresent reports whether the last poll has found a problem.
func IsPresent(p *Problem) bool {
	isAbsent := p.Recurrence != nil && p.Recurrence.IsAbsent
	return p.Observed && !isAbsent
}

// replicaKinds are the problems that take the replicas of a broker out of service.
var replicaKinds = []ProblemKind{KindBroker, KeyBrokersDown.Kind, KeyReplicasLag.Kind, KindLogDir, KindWrites}

// UnreliableBrokers returns the brokers whose replicas keep failing. Nothing may depend on them between two failures.
func UnreliableBrokers(s *Snapshot) []int32 { return recurringAt(s, replicaKinds...) }

// recurringAt returns the nodes with a recurring problem of some kinds.
func recurringAt(s *Snapshot, kinds ...ProblemKind) (nodes []int32) {
	for i := range s.Problems {
		if p := &s.Problems[i]; p.Recurrence != nil && slices.Contains(kinds, p.Key.Kind) {
			nodes = append(nodes, p.Recurrence.Nodes...)
		}
	}
	return nodes
}

// unreliableVoters returns the KRaft controllers that keep failing, alone or together with their brokers.
func unreliableVoters(s *Snapshot) []int32 {
	return recurringAt(s, KeyVoters.Kind, KindBroker, KeyBrokersDown.Kind)
}

// checkUnreliable predicts the restarts again, as if the unreliable brokers had already failed.
func (s *Snapshot) checkUnreliable(topics []Topic, sets [][]int32, impacts []*RestartImpact) {
	unreliable := UnreliableBrokers(s)
	if len(unreliable) == 0 {
		return
	}
	predicted := newPrediction(s, sets, AsItIs)
	for _, id := range unreliable {
		delete(predicted.serving, id)
	}
	note := func(h Harm) bool {
		i := slices.IndexFunc(unreliable, h.Partition.InISR)
		if impact := impacts[h.Set]; i >= 0 && impact.UnfitLeader == "" {
			impact.UnfitLeader = fmt.Sprintf("%s would depend on broker %d, which keeps failing", h.Name(), unreliable[i])
		}
		return true
	}
	for t, p := range (&TopicMetadata{Topics: topics}).Partitions() {
		if !t.Deleting {
			predicted.visit(t, p, note)
		}
	}
}

// controlAlerts say that leaders cannot be moved, or that evenkeel cannot know the result.
var controlAlerts = []string{
	"KafkaClusterUnreachable", "ZooKeeperQuorumLost", "KafkaStatusUnknown", "KafkaNoController", "KafkaMetadataOutdated",
}

// pastDoubt returns why earlier polls speak against moving leaders or stopping nodes, or "". A recurring problem
// does not count if it only occurs at the stopping nodes.
func pastDoubt(s *Snapshot, stopping []int32) string {
	for i := range s.Problems {
		p := &s.Problems[i]
		switch {
		case p.Key == KeyLostMetadata:
			return "the cluster has lost its metadata"
		case p.Key.Kind == KindElections && p.Key.Subject == ElectedController:
			return "the active controller keeps changing"
		case p.Key.Kind == KindElections:
			return "the ZooKeeper leader keeps changing"
		case p.Recurrence == nil || !slices.Contains(controlAlerts, p.Alert):
		case !isAmong(p.Recurrence.Nodes, stopping):
			return "the problem " + p.Alert + " keeps recurring"
		}
	}
	return ""
}

// isAmong reports whether there are some nodes, and all of them are among the others.
func isAmong(some, others []int32) bool {
	return len(some) > 0 && !slices.ContainsFunc(some, func(id int32) bool { return !slices.Contains(others, id) })
}
