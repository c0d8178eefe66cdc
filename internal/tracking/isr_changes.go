package tracking

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// compareISR counts the replicas that left or joined the ISR. Replicas that were
// removed from the assignment do not count.
func (c *Changes) compareISR(old, cur *cluster.Partition) {
	changed := 0
	for _, r := range cur.Replicas {
		before := old.InISR(r)
		after := cur.InISR(r)
		switch {
		case before && !after:
			c.addShrinks(cur, r, 1)
			changed++
		case !before && after:
			c.ISRExpands[r]++
			changed++
		}
	}
	cur.LastLagging = cur.MissingReplicas()
	if len(cur.LastLagging) == 0 {
		cur.LastLagging = old.MissingReplicas()
	}
	if len(cur.LastLagging) == 0 {
		cur.LastLagging = old.LastLagging
	}
	if returns := (isrWrites(old, cur) - changed) / 2; returns > 0 {
		if r, known := unstableFollower(cur); known {
			c.addShrinks(cur, r, returns)
			c.ISRExpands[r] += returns
		}
	}
}

// isrWrites returns how often the leader has changed the ISR, or 0 if there is no znode for it. Every
// change increases the version of the state, and those by the controller also the leader epoch.
func isrWrites(old, cur *cluster.Partition) int {
	if old.Version == cluster.NoVersion || cur.Version == cluster.NoVersion || old.Unreadable || cur.Unreadable {
		return 0
	}
	return int(cur.Version-old.Version) - int(cur.LeaderEpoch-old.LeaderEpoch)
}

// unstableFollower returns the replica that leaves and joins the ISR between polls: the one that was last
// seen out of sync, or the only follower.
func unstableFollower(p *cluster.Partition) (broker int32, known bool) {
	followers := p.LastLagging
	if len(followers) == 0 {
		followers = slices.DeleteFunc(slices.Clone(p.Replicas), func(r int32) bool { return r == p.Leader })
	}
	if len(followers) != 1 {
		return 0, false
	}
	return followers[0], true
}

func (c *Changes) addShrinks(p *cluster.Partition, follower int32, n int) {
	c.ISRShrinks[follower] += n
	c.ShrunkLinks[cluster.Link{Leader: p.Leader, Follower: follower}] += n
}
