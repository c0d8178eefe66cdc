package activity

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// followZnodes counts the samples in which a ZooKeeper server had another number of znodes than most.
func followZnodes(before map[string]cluster.CounterStreak, next *cluster.Observed) map[string]cluster.CounterStreak {
	return followStreaks(before, next, func(last cluster.CounterStreak, server *cluster.Server, now time.Time) (cluster.CounterStreak, bool) {
		votes := next.Ensemble.CompareZnodes(server)
		return cluster.CounterStreak{At: now, Bad: countBad(last, votes)}, votes.IsOutvoted() || votes.IsConfirmed()
	})
}

// countBad returns the length of a streak after a comparison. The streak stays as it is if that has shown nothing.
func countBad(last cluster.CounterStreak, votes cluster.Votes) int {
	switch {
	case votes.IsOutvoted():
		return last.Bad + 1
	case votes.IsConfirmed():
		return 0
	default:
		return last.Bad
	}
}

// burstSpacing is how far apart two samples with digest mismatches must be to count as two bursts. One burst can fall
// into two samples in a row.
const burstSpacing = 2 * sampleSpacing

// followDigests counts the bursts of digest mismatches that have set a ZooKeeper server apart from most. The leader
// computes the digests, so if its own data is wrong, all other servers count mismatches and the leader counts none.
// Only a comparison over the same period shows that, so all servers are sampled together.
func followDigests(before map[string]cluster.CounterStreak, next *cluster.Observed) map[string]cluster.CounterStreak {
	if next.Ensemble == nil {
		return nil
	}
	streaks := map[string]cluster.CounterStreak{}
	isDue := true
	for i := range next.Ensemble.Servers {
		name := next.Ensemble.Servers[i].Name
		if last, isFollowed := before[name]; isFollowed {
			streaks[name] = last
			isDue = isDue && next.Finished.Sub(last.At).Abs() >= sampleSpacing
		}
	}
	if !isDue {
		return streaks
	}
	replicas := next.Ensemble.Replicas()
	votes := compareDigests(before, replicas)
	for _, server := range replicas {
		if _, isReported := server.Stats[cluster.StatDigestMismatches]; isReported {
			streaks[server.Name] = sampleDigests(before[server.Name], server, votes[server.Name], next.Finished)
		}
	}
	return streaks
}

// sampleDigests adds a burst to the streak of a server that is outvoted. The streak ends when the server agrees with
// most after a transaction, because servers only check their digests then.
func sampleDigests(last cluster.CounterStreak, server *cluster.Server, votes cluster.Votes, now time.Time) cluster.CounterStreak {
	next := last
	next.At = now
	next.Count = server.Stats[cluster.StatDigestMismatches]
	next.Zxid = server.Zxid
	switch {
	case votes.IsOutvoted() && now.Sub(last.LastBad).Abs() >= burstSpacing:
		next.Bad++
		next.LastBad = now
	case votes.IsConfirmed() && hasAppliedTransaction(last.Zxid, server.Zxid):
		next.Bad = 0
	}
	return next
}

// hasAppliedTransaction compares two zxids of a server. An election also changes the zxid, but leaves the counter in
// its lower 32 bits at zero.
func hasAppliedTransaction(before, after uint64) bool {
	return after != before && uint32(after) != 0
}

// compareDigests divides servers into those that have counted mismatches since their last sample, and the others.
func compareDigests(before map[string]cluster.CounterStreak, servers []*cluster.Server) map[string]cluster.Votes {
	var matching, mismatching []string
	for _, server := range servers {
		last, isFollowed := before[server.Name]
		count, isReported := server.Stats[cluster.StatDigestMismatches]
		if !isFollowed || !isReported {
			continue
		}
		mismatches, _ := growth(last, cluster.CounterStreak{Count: count})
		if mismatches > 0 {
			mismatching = append(mismatching, server.Name)
		} else {
			matching = append(matching, server.Name)
		}
	}
	// If only one server reports its counter, it can never be compared. Its mismatches still show different data.
	if len(matching)+len(mismatching) == 1 {
		for _, server := range servers {
			if _, isReported := server.Stats[cluster.StatDigestMismatches]; !isReported {
				matching = append(matching, server.Name)
			}
		}
	}
	votes := map[string]cluster.Votes{}
	for _, name := range matching {
		votes[name] = cluster.Votes{Same: len(matching), Other: len(mismatching)}
	}
	for _, name := range mismatching {
		votes[name] = cluster.Votes{Same: len(mismatching), Other: len(matching)}
	}
	return votes
}
