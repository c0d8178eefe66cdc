package replication

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// StableFor returns for how long an in-sync replica has stayed in its ISR, on a broker that was stable. The result is
// only exact up to the settle period.
func StableFor(s *cluster.Snapshot, r cluster.Replica) time.Duration {
	return min(s.Finished.Sub(s.History.StableSince[r.Broker]), s.Finished.Sub(s.History.Joined[r]))
}

// stableBrokers returns when each broker was last down, started, or was to blame for a stall or an ISR shrink. A start
// counts from the poll that finds it, because ZooKeeper's clock may be wrong.
func stableBrokers(h *cluster.ReplicaHistory, previous, s *cluster.Snapshot) map[int32]time.Time {
	blamed := map[int32][]time.Time{}
	for _, e := range h.ISREpisodes {
		blamed[e.Broker] = append(blamed[e.Broker], e.Last)
	}
	stable := map[int32]time.Time{}
	for i := range s.Brokers {
		id := s.Brokers[i].ID
		registered := s.History.RegisteredSince[id]
		started := s.Starts[cluster.NodeName(id)]
		before, wasKnown := previous.History.StableSince[id]
		var times []time.Time
		switch {
		case registered.IsZero():
			times = append(times, s.Finished)
		case !wasKnown:
			times = append(times, registered, started)
		case started.Equal(previous.Starts[cluster.NodeName(id)]):
			times = append(times, before)
		default:
			times = append(times, s.Finished)
		}
		last := slices.MaxFunc(slices.Concat(times, blamed[id], h.ISRSteps[id]), time.Time.Compare)
		stable[id] = slices.MinFunc([]time.Time{s.Finished, last}, time.Time.Compare)
	}
	return stable
}

// recentJoins returns the replicas that have joined an ISR within the settle period.
func recentJoins(previous, s *cluster.Snapshot, changes Changes) map[cluster.Replica]time.Time {
	joined := map[cluster.Replica]time.Time{}
	for r, at := range previous.History.Joined {
		if s.Finished.Sub(at).Abs() < s.RestartPolicy.Settle {
			joined[r] = at
		}
	}
	for _, r := range changes.joined {
		joined[r] = s.Finished
	}
	return joined
}
