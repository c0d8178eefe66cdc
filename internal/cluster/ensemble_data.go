package cluster

import (
	"strings"

	"github.com/evenkeel/evenkeel/internal/util/lists"
)

// StatZnodes is the number of znodes, which srvr reports together with the zxid.
const StatZnodes = "zk_znode_count"

// Votes compares the data of a ZooKeeper server with that of the others. A tie does not show who is right.
type Votes struct {
	// Same is the number of servers with the same data, including the server itself.
	Same int
	// Other is the number of servers with other data.
	Other int
}

// IsOutvoted reports whether more servers contradict the server than agree with it.
func (v Votes) IsOutvoted() bool { return v.Other > v.Same }

// IsConfirmed reports whether another server agrees with the server, and fewer contradict it.
func (v Votes) IsConfirmed() bool { return v.Same > max(v.Other, 1) }

// Replicas returns the leader and the servers that replicate its data. It returns none if there are several leaders,
// because the servers then belong to different ensembles.
func (e *Ensemble) Replicas() (all []*Server) {
	if e.countServers((*Server).IsLeader) > 1 {
		return nil
	}
	for i := range e.Servers {
		switch s := &e.Servers[i]; s.Mode {
		case ModeLeader, ModeFollower, ModeObserver:
			all = append(all, s)
		}
	}
	return all
}

// CompareZnodes compares a server's number of znodes with that of the servers that have applied the same transactions.
func (e *Ensemble) CompareZnodes(s *Server) (votes Votes) {
	count, isReported := s.Stats[StatZnodes]
	if !isReported || s.Zxid == 0 {
		return votes
	}
	replicas := e.Replicas()
	tolerance := znodeTolerance(replicas)
	for _, peer := range replicas {
		other, isReported := peer.Stats[StatZnodes]
		switch {
		case !isReported, peer.Zxid != s.Zxid:
		case max(count, other)-min(count, other) > tolerance:
			votes.Other++
		default:
			votes.Same++
		}
	}
	return votes
}

// znodeTolerance allows for /zookeeper/config during an upgrade from ZooKeeper 3.4. A server of that release only has
// this znode if it has copied a snapshot from a later one.
func znodeTolerance(servers []*Server) float64 {
	old := lists.Count(servers, func(s *Server) bool { return strings.HasPrefix(s.Version, "3.4.") })
	if old == 0 || old == len(servers) {
		return 0
	}
	return 1
}

// divergedBursts is how many bursts of digest mismatches show that a server's data stays different.
const divergedBursts = 2

// HasDiverged reports whether a ZooKeeper server has repeatedly had other data than most, and has not agreed with them since.
func (h *History) HasDiverged(server string) bool {
	return h.Znodes[server].IsSustained() || h.Digests[server].Bad >= divergedBursts
}
