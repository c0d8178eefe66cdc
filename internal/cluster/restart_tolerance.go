package cluster

import (
	"slices"
	"time"
)

// RestartPolicy is the part of the configuration that restart checks depend on.
type RestartPolicy struct {
	// Settle is rebalance.settle.
	Settle time.Duration
	// Risks is nil if no risk is accepted.
	Risks interface{ Accepts(kind, topic string) bool }
}

func (p RestartPolicy) accepts(kind RiskKind, topic string) bool {
	return p.Risks != nil && p.Risks.Accepts(string(kind), topic)
}

// minSettle keeps a very short settle period from hiding a crash loop.
const minSettle = time.Minute

// hasSettled reports whether a broker has neither restarted nor left an ISR for the settle period. Kafka does not tell
// a planned restart from a crash.
func hasSettled(s *Snapshot, broker int32) bool {
	registered := s.History.RegisteredSince[broker]
	if registered.IsZero() {
		return false
	}
	last := slices.MaxFunc(append([]time.Time{registered}, s.History.ISRSteps[broker]...), time.Time.Compare)
	return s.Finished.Sub(last) >= max(s.RestartPolicy.Settle, minSettle)
}

// StuckPeriod covers two readings of a broker's log directories.
const StuckPeriod = 5 * time.Minute

// isStuck reports whether a broker is running, but its out-of-sync replicas have long made no progress.
func isStuck(s *Snapshot, broker int32) bool {
	since, ok := s.History.StuckSince[broker]
	if !ok || s.IsUnregistered(broker) {
		return false
	}
	return min(s.Finished.Sub(since), s.Finished.Sub(s.History.RegisteredSince[broker])) >= StuckPeriod
}

// isLinkWorking reports whether a link with lagging partitions has recently replicated other partitions.
func isLinkWorking(s *Snapshot, link Link) bool {
	_, ok := s.History.WorkingLinks[link]
	return ok
}

// isAccepted reports whether the configuration accepts a harm. It never accepts one that waiting may avoid, so each
// replica must be in sync or stuck. Nor does it accept the loss of messages by an unclean election.
func isAccepted(s *Snapshot, h Harm, stopping []int32) bool {
	mayElectUnclean := h.Topic.UncleanElection == nil || *h.Topic.UncleanElection
	if h.IsOffline && mayElectUnclean {
		return false
	}
	var racks []string
	for _, id := range h.Partition.Replicas {
		isInSync := h.Partition.InISR(id) && !s.IsUnregistered(id)
		if !isInSync && !isStuck(s, id) && !slices.Contains(h.Partition.Observers, id) {
			return false
		}
		if b := s.Broker(id); b != nil && slices.Contains(stopping, id) {
			racks = append(racks, b.Rack)
		}
	}
	if len(racks) == 1 {
		return s.RestartPolicy.accepts(RiskBrokerLoss, h.Topic.Name)
	}
	racks = slices.Compact(racks)
	return len(racks) == 1 && racks[0] != "" && s.RestartPolicy.accepts(RiskRackLoss, h.Topic.Name)
}

// awaitedReplicas returns the partitions for which a rolling restart waits until a broker is in sync. It does not wait
// for a stuck replica if the link works, or if the topic may fail with a broker.
func awaitedReplicas(s *Snapshot, broker int32) (awaited Names) {
	if s.Summary == nil || s.Summary.Load(broker).OutOfSync == 0 {
		return awaited
	}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		if t.Deleting || p.State != StateRecorded || !slices.Contains(p.MissingReplicas(), broker) {
			continue
		}
		isIsolated := isLinkWorking(s, Link{p.Leader, broker}) || s.RestartPolicy.accepts(RiskBrokerLoss, t.Name)
		if !isIsolated || !isStuck(s, broker) || slices.Contains(p.Offline, broker) {
			awaited.Add(NameOf(t, p).String())
		}
	}
	return awaited
}
