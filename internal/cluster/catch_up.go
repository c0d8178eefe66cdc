package cluster

import "time"

// CatchUp is the progress of a broker that has out-of-sync replicas.
type CatchUp struct {
	// LastInSync is when the broker was first seen with an out-of-sync replica. Only this field outlasts its stops.
	LastInSync time.Time `json:"last_in_sync,omitzero"`
	// CannotCopy is true while the broker is down, or all of these replicas are offline or have no leader.
	CannotCopy bool `json:"cannot_copy,omitempty"`
	// Since is when the broker was first seen to lag. While it cannot copy, it is the time of the poll.
	Since time.Time `json:"since"`
	// Progressed is when the gap to the leaders last reached a new low because the broker copied something. It may be zero.
	Progressed time.Time `json:"progressed,omitzero"`
	// Throttled is the last poll in which a throttle limited one of these replicas. It may be zero.
	Throttled time.Time `json:"throttled,omitzero"`
	// Measured is when the gap was FirstGap. It is zero until all sizes have been read.
	Measured time.Time `json:"measured,omitzero"`
	FirstGap int64     `json:"first_gap,omitempty"`
	// Gap is the fewest bytes that the replicas have lacked so far.
	Gap int64 `json:"gap,omitempty"`
	// Replicas and Bytes are the number and size of the out-of-sync replicas when they were last measured.
	Replicas int   `json:"replicas,omitempty"`
	Bytes    int64 `json:"bytes,omitempty"`
	// RateFrom is the start of the period over which the rate is averaged, and NextRateFrom will replace it. A zero value
	// stands for Measured and FirstGap.
	RateFrom     GapSample `json:"rate_from,omitzero"`
	NextRateFrom GapSample `json:"next_rate_from,omitzero"`
	// Topics contains the topics with out-of-sync replicas. There may be too many to save.
	Topics map[string]TopicCopy `json:"-"`
	// Slowest is the topic that has gone longest without advancing. It is zero until all sizes have been read.
	Slowest TopicCopy `json:"slowest,omitzero"`
}

// GapSample is how many bytes the replicas of a broker lacked at some time.
type GapSample struct {
	At  time.Time `json:"at"`
	Gap int64     `json:"gap"`
}

// TopicCopy sums up the out-of-sync replicas of one topic on one broker.
type TopicCopy struct {
	Topic    string `json:"topic"`
	Replicas int    `json:"replicas"`
	Bytes    int64  `json:"bytes"`
	// LogEnds is the sum of the log end offsets. It is not valid if HasUnknownEnd is true.
	LogEnds       int64 `json:"log_ends"`
	HasUnknownEnd bool  `json:"unknown_end,omitempty"`
	// Advanced is when the replicas last copied something, or were first measured.
	Advanced time.Time `json:"advanced"`
}
