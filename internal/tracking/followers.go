package tracking

import (
	"cmp"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// StuckFollowers returns since when each broker has copied nothing that its out-of-sync replicas lack. A replica that is
// exactly as large as its leader lacks nothing. Brokers with a replica of unknown size start over.
func StuckFollowers(previous, next *cluster.Snapshot) map[int32]time.Time {
	if next.Summary == nil || len(next.Summary.LaggingLinks) == 0 {
		return nil
	}
	since := map[int32]time.Time{}
	metadata, _ := next.Metadata.Get()
	for t, p := range metadata.Partitions() {
		for _, id := range p.MissingReplicas() {
			name := cluster.NameOf(t, p)
			size, isKnown := next.Broker(id).ReplicaSize(name)
			before, wasKnown := previous.Broker(id).ReplicaSize(name)
			complete, _ := next.Broker(p.Leader).ReplicaSize(name)
			isCopying := size > before && size != complete
			since[id] = cmp.Or(since[id], previous.History.StuckSince[id], next.Finished)
			if isCopying || !isKnown || !wasKnown {
				since[id] = next.Finished
			}
		}
	}
	return since
}
