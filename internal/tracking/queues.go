package tracking

import (
	"cmp"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func observeQueues(h *cluster.History, next *cluster.Snapshot, slowQueue float64) {
	if next.Ensemble == nil {
		return
	}
	before := h.SlowSince
	h.SlowSince = map[string]time.Time{}
	for i := range next.Ensemble.Servers {
		server := &next.Ensemble.Servers[i]
		since, wasSlow := before[server.Name]
		switch {
		case server.Stats["zk_outstanding_requests"] > slowQueue:
			h.SlowSince[server.Name] = cmp.Or(since, next.Finished)
		case wasSlow && server.Status != cluster.ServerOK:
			h.SlowSince[server.Name] = since
		}
	}
}
