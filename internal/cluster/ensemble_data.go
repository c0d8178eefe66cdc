package cluster

import (
	"strings"
	"time"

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

// The counters that ZooKeeper 3.6 and later report in mntr.
const (
	StatFsyncs      = "zk_cnt_fsynctime"
	StatFsyncMillis = "zk_sum_fsynctime"
	StatRejections  = "zk_connection_rejected"

	StatDigestMismatches = "zk_digest_mismatches_count"
)

// sustainedSamples is how many bad samples make a fault sustained. A short burst can fall into two.
const sustainedSamples = 3

// CounterStreak follows a counter of a ZooKeeper server, which is sampled about once a minute.
type CounterStreak struct {
	// At is the time of the last sample.
	At time.Time `json:"at"`
	// Count is the number of events that the server had counted then.
	Count float64 `json:"count,omitempty"`
	// Millis is their total duration, if they have one.
	Millis float64 `json:"millis,omitempty"`
	// Zxid is the server's last transaction then. It is only set for digests.
	Zxid uint64 `json:"zxid,omitempty"`
	// Bad is the number of samples in the streak that have shown a fault. For digests, it counts bursts.
	Bad int `json:"bad,omitempty"`
	// LastBad is the time of the last of these samples.
	LastBad time.Time `json:"last_bad,omitzero"`
	// Mean is the mean duration of the events that this sample has added.
	Mean time.Duration `json:"mean,omitempty"`
}

// IsSustained reports whether a streak is too long to be a single burst.
func (s CounterStreak) IsSustained() bool { return s.Bad >= sustainedSamples }

// HasFsyncStats reports whether a server has reported the number and the duration of its syncs.
func (s *Server) HasFsyncStats() bool {
	_, hasCount := s.Stats[StatFsyncs]
	_, hasMillis := s.Stats[StatFsyncMillis]
	return hasCount && hasMillis
}
