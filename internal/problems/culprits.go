package problems

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
	"github.com/evenkeel/evenkeel/internal/problems/detect"
)

// laggingBrokers returns the followers that are out of sync, or their leader if that has lost them. It also returns the
// cluster as a whole if a restart does not explain the lag.
func laggingBrokers(d *detect.Detector, p *cluster.Problem) []lifecycle.Observation {
	s := d.Snapshot
	if s.Summary == nil {
		return nil
	}
	var ids []int32
	for link := range s.Summary.LaggingLinks {
		// Whoever has caused it, a partition cannot depend on a follower that keeps dropping out.
		if d.IsBuiltIn {
			ids = append(ids, link.Follower)
		} else {
			ids = append(ids, d.Impacts.Laggard(alert.UnderReplicated, link))
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	isUnexplained := func(id int32) bool {
		isRestarting := s.History.CatchingUp[id] || s.Summary.Load(id).ShuttingDown || d.IsAnnounced(cluster.NodeName(id))
		return !isRestarting || slices.Contains(p.Brokers, id)
	}
	if slices.ContainsFunc(ids, isUnexplained) {
		return append(d.NodeCulprits(ids), detect.WholeCluster(d, p)...)
	}
	return d.NodeCulprits(ids)
}

func electableBrokers(d *detect.Detector, _ *cluster.Problem) []lifecycle.Observation {
	return d.NodeCulprits(d.Snapshot.History.Electable)
}
