package cluster

import "time"

// CatchUp is the progress of a running broker that has out-of-sync replicas.
type CatchUp struct {
	// Since is when the broker was first seen to lag.
	Since time.Time `json:"since"`
	// Progressed is when the gap to the leaders last reached a new low because the broker copied something. It may be zero.
	Progressed time.Time `json:"progressed,omitzero"`
	// Measured is when the gap was FirstGap. It is zero until all sizes have been read.
	Measured time.Time `json:"measured,omitzero"`
	FirstGap int64     `json:"first_gap,omitempty"`
	// Gap is the fewest bytes that the replicas have lacked so far.
	Gap int64 `json:"gap,omitempty"`
	// Replicas and Bytes are the number and size of the out-of-sync replicas when they were last measured.
	Replicas int   `json:"replicas,omitempty"`
	Bytes    int64 `json:"bytes,omitempty"`
}
