package tracking

import (
	"cmp"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// followQueues returns since when each ZooKeeper server's queue has been long.
func followQueues(before map[string]time.Time, next *cluster.Snapshot, slowQueue float64) map[string]time.Time {
	if next.Ensemble == nil {
		return before
	}
	slow := map[string]time.Time{}
	for i := range next.Ensemble.Servers {
		server := &next.Ensemble.Servers[i]
		since, wasSlow := before[server.Name]
		switch {
		case server.Stats["zk_outstanding_requests"] > slowQueue:
			slow[server.Name] = cmp.Or(since, next.Finished)
		case wasSlow && server.Status != cluster.ServerOK:
			slow[server.Name] = since
		}
	}
	return slow
}
