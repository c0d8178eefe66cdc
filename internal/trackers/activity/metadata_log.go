package activity

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// LogPosition is a position in the KRaft metadata log. Elections, snapshots and new voters never lower either field.
type LogPosition struct {
	Epoch  int32 `json:"epoch"`
	Offset int64 `json:"offset"`
}

func (p LogPosition) isBefore(other LogPosition) bool {
	return p.Epoch < other.Epoch || p.Offset < other.Offset
}

// followLog returns the committed position after a poll. Rolling back a migration discards the log on purpose.
func followLog(s *cluster.Snapshot, last LogPosition) LogPosition {
	if s.Mode == cluster.ModeZooKeeper || s.Migration().IsRunning {
		return LogPosition{}
	}
	q, ok := s.Quorum.Get()
	// A new leader does not know the high watermark until it has committed a record.
	if !ok || q.HighWatermark <= 0 {
		return last
	}
	// A leader that most voters have not just fetched from may have been replaced, and would report an old position.
	if 2*len(q.LateVoters()) >= len(q.Voters) {
		return last
	}
	return LogPosition{Epoch: q.Epoch, Offset: q.HighWatermark}
}

// hasLostLog reports whether the controllers have lost records that the brokers still have. If the brokers have lost
// them too, their topics show it.
func hasLostLog(s *cluster.Snapshot, last LogPosition) bool {
	now := followLog(s, last)
	if now == (LogPosition{}) || brokersFollowQuorum(&s.Observed) {
		return false
	}
	return now.isBefore(last)
}

// brokersFollowQuorum reports whether all brokers that respond are replicating the controllers' log.
func brokersFollowQuorum(s *cluster.Observed) bool {
	q, ok := s.Quorum.Get()
	if !ok {
		return false
	}
	replicas := slices.Concat(q.Voters, q.Observers)
	for i := range s.Brokers {
		b := &s.Brokers[i]
		follows := func(r cluster.QuorumReplica) bool { return r.ID == b.ID && q.Follows(r) }
		if b.Probe.Answered() && !slices.ContainsFunc(replicas, follows) {
			return false
		}
	}
	return true
}
