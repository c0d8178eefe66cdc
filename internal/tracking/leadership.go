package tracking

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// observeLeadership updates how far each broker has proved that it can lead. A proof lasts while the broker stays
// registered and leads a replicated partition. So a restart ends it, even if no poll finds the broker down.
func observeLeadership(h *cluster.History, next *cluster.Snapshot) {
	before := h.Leadership
	h.Leadership = map[int32]cluster.Leadership{}
	if next.Summary == nil || !next.Summary.StatesKnown || cluster.ControllerDoubt(next) != "" {
		return
	}
	found := findLeadership(next, before, h.CatchingUp)
	wasUnproven := h.Unproven
	h.Unproven = map[int32]bool{}
	for i := range next.Brokers {
		id := next.Brokers[i].ID
		now, leads := found[id]
		now.Registered = h.RegisteredSince[id]
		last := before[id]
		isSameStart := last.Registered.Equal(now.Registered)
		switch {
		case !leads:
			now.Proof = cluster.Untried
		case now.Proof == cluster.FailedTrial:
		case isSameStart && last.Proof == cluster.Proven:
			now.Proof = cluster.Proven
		case isSameStart && continuesTrial(last, now):
			now.Since = last.Since
			if next.Started.Sub(now.Since) >= cluster.TrialPeriod(next) {
				now.Proof = cluster.Proven
			}
		}
		h.Leadership[id] = now
		if now.Proof == cluster.Untried || now.Proof != cluster.Proven && wasUnproven[id] {
			h.Unproven[id] = true
		}
	}
}

func continuesTrial(last, now cluster.Leadership) bool {
	isOnTrial := last.Proof == cluster.OnTrial && now.Proof == cluster.OnTrial
	return isOnTrial && last.Partition == now.Partition && last.Epoch == now.Epoch
}

// findLeadership returns what one poll shows about the leaders of replicated partitions. The best partition of a broker
// counts, and among those that have their followers, the one that is already on trial.
func findLeadership(s *cluster.Snapshot, before map[int32]cluster.Leadership, catchingUp map[int32]bool) map[int32]cluster.Leadership {
	slowFollowers := cluster.FindLagSuspects(s, catchingUp).Followers
	found := map[int32]cluster.Leadership{}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		if t.Deleting || p.Unreadable || p.State != cluster.StateRecorded || len(p.Replicas) < 2 {
			continue
		}
		best, leads := found[p.Leader]
		name := cluster.NameOf(t, p)
		if best.Proof == cluster.OnTrial && name != before[p.Leader].Partition {
			continue
		}
		proof := judgeFollowers(s, p, slowFollowers)
		if !leads || proof == cluster.OnTrial || best.Proof == cluster.Untried {
			found[p.Leader] = cluster.Leadership{Proof: proof, Partition: name, Epoch: p.LeaderEpoch, Since: s.Finished}
		}
	}
	return found
}

// judgeFollowers returns what a partition shows about its leader. Followers that are down show nothing. Nor do those
// that are slow for reasons of their own, as long as another follower is in sync.
func judgeFollowers(s *cluster.Snapshot, p *cluster.Partition, slowFollowers []int32) cluster.Proof {
	hasFollower := len(p.ISR) > 1
	for _, id := range p.MissingReplicas() {
		isDown := s.IsUnregistered(id) || slices.Contains(p.Offline, id)
		isExcused := hasFollower && slices.Contains(slowFollowers, id)
		if !isDown && !isExcused {
			return cluster.FailedTrial
		}
	}
	if !hasFollower {
		return cluster.Untried
	}
	return cluster.OnTrial
}
