package tracking

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// StuckFollowers returns since when each broker has copied nothing that its out-of-sync replicas lack. A replica that is
// exactly as large as its leader lacks nothing. Brokers with a replica of unknown or outdated size start over.
func StuckFollowers(previous, next *cluster.Snapshot) map[int32]time.Time {
	if next.Summary == nil || len(next.Summary.LaggingLinks) == 0 {
		return nil
	}
	// The first poll of a process has no sizes to compare, so it trusts the state file.
	isFirst := previous.Finished.IsZero()
	earlier := previous.History.StuckSince
	if isFirst {
		earlier = next.History.StuckSince
	}
	since := map[int32]time.Time{}
	metadata, _ := next.Metadata.Get()
	for t, p := range metadata.Partitions() {
		// Without a leader, there is nothing to copy.
		if p.Leader == cluster.NoLeader {
			continue
		}
		for _, id := range p.MissingReplicas() {
			name := cluster.NameOf(t, p)
			size, isKnown := next.Broker(id).ReplicaSize(name)
			before, wasKnown := previous.Broker(id).ReplicaSize(name)
			if isFirst {
				before = size
				wasKnown = true
			}
			complete, _ := next.Broker(p.Leader).ReplicaSize(name)
			isCopying := size > before && size != complete
			since[id] = cmp.Or(since[id], earlier[id], next.Finished)
			if isCopying || !isKnown || !wasKnown {
				since[id] = next.Finished
			}
		}
	}
	// A broker keeps its last sizes for some minutes while its log directories cannot be read.
	for id := range since {
		isAtBroker := func(f cluster.Fault) bool { return f.Target == cluster.BrokerTarget(id) }
		if slices.ContainsFunc(next.Outcomes[cluster.SourceLogDirs].Faults, isAtBroker) {
			since[id] = next.Finished
		}
	}
	return since
}
