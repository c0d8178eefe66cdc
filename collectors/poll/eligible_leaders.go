package poll

import (
	"context"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// elrFeature is the feature that enables eligible leader replicas.
const elrFeature = "eligible.leader.replicas.version"

// fetchEligibleLeaders adds the eligible leader replicas (KIP-966) to the metadata. Only partitions
// below their minimum ISR have any. The request directly follows that for metadata and goes to the
// same broker, so that both show the same state.
func (r *pollState) fetchEligibleLeaders(ctx context.Context, v *brokerMetadata) {
	metadata := v.metadata.TopicMetadata
	var topics []string
	for i := range metadata.Topics {
		if t := &metadata.Topics[i]; r.mayHaveELR(t) {
			topics = append(topics, t.Name)
		}
	}
	if len(topics) == 0 {
		return
	}
	partitions, err := r.reader.brokers.EligibleLeaders(ctx, v.node, topics)
	if err != nil {
		v.faults = append(v.faults, nodeFault(v.node, err))
	}
	before, _ := r.prev.Metadata.Get()
	for _, e := range partitions {
		p := metadata.Topic(e.Topic).Partition(e.Partition)
		old := before.Topic(e.Topic).Partition(e.Partition)
		switch {
		case p == nil:
		case p.LeaderEpoch == e.LeaderEpoch:
			p.ELR = e.Replicas
			p.LastKnownELR = e.LastKnown
		case p.Leader == cluster.NoLeader && old != nil && old.LeaderEpoch == p.LeaderEpoch:
			// A leader was elected between the two requests. The next poll needs the replicas
			// that were eligible until then to recognize an unclean election.
			p.ELR = old.ELR
			p.LastKnownELR = old.LastKnownELR
		}
	}
}

// mayHaveELR reports whether a partition is below its minimum ISR, or under-replicated if the minimum
// is not known yet.
func (r *pollState) mayHaveELR(t *cluster.Topic) bool {
	minISR := r.reader.configs[t.Name].minISR
	for i := range t.Partitions {
		p := &t.Partitions[i]
		spare, known := p.SpareReplicas(min(minISR, len(p.Replicas)))
		if p.State == cluster.StateRecorded && (len(p.ISR) == 0 || known && spare < 0 || !known && len(p.ISR) < len(p.Replicas)) {
			return true
		}
	}
	return false
}
