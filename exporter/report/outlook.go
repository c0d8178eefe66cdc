package report

import (
	"time"

	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

// maxWatchedAge is the age up to which a state file shows that evenkeel is running. It is written every minute.
const maxWatchedAge = 3 * time.Minute

// electionOutlook explains an imbalance from a single poll and the state file. Only a running evenkeel knows whether
// replicas have settled and whether it has the lock, so its explanation counts unless the poll shows an obstacle.
func electionOutlook(s *cluster.Snapshot, cfg config.Rebalance, saved state.Cluster) cluster.ElectionOutlook {
	if s.Finished.Sub(saved.Problems.At) > maxWatchedAge {
		return rebalance.UnwatchedOutlook(s, cfg, saved.Rebalance.State)
	}
	if o := rebalance.SettledOutlook(s, cfg, saved.Rebalance.State); o.IsBlocked {
		return o
	}
	for _, p := range saved.Problems.Problems {
		// The state file does not store Observed.
		p.Observed = p.UncheckedSince.IsZero()
		if p.Key != cluster.KeyImbalance || !cluster.IsPresent(&p) || len(p.Advice.Steps) == 0 {
			continue
		}
		// The reason for a recurring problem would say twice how often it has occurred.
		if p.Recurrence != nil {
			p.Reason = ""
		}
		return cluster.ElectionOutlook{Reason: p.Reason, Advice: p.Advice}
	}
	return cluster.ElectionOutlook{Reason: "the imbalance has only just begun", Advice: rebalance.Remedy(rebalance.Settling)}
}
