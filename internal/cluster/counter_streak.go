package cluster

import "time"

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
