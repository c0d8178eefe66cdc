package cluster

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
)

// Reassignments are requested reassignments: the replicas that partitions should have.
type Reassignments map[PartitionName][]int32

// Reassignment is the progress of a partition that is being moved.
type Reassignment struct {
	PartitionName
	// Replicas is used to tell this move from a later move of the same partition.
	Replicas []int32 `json:"replicas"`
	// Awaited are the replicas that must join the ISR before the move ends.
	Awaited []int32 `json:"awaited,omitempty"`
	// NeverInSync are the new replicas that have not joined the ISR yet. Kafka 2.3 and earlier do not record them, and
	// later releases show them only in the list of reassignments.
	NeverInSync []int32 `json:"never_in_sync,omitempty"`
	// Copying is the lowest number of awaited replicas so far.
	Copying int `json:"copying"`
	// BytesLeft is the fewest bytes that the awaited replicas have had left to copy. It is nil until their sizes are
	// known.
	BytesLeft *int64 `json:"bytes_left,omitempty"`
	// Progressed is when Copying or BytesLeft last fell, or IsBlocked changed.
	Progressed time.Time `json:"progressed"`
	IsStalled  bool      `json:"stalled,omitempty"`
	// BytesCopied is the last known size of the replicas outside the ISR.
	BytesCopied int64 `json:"bytes_copied,omitempty"`
	// IsBlocked is true while the leader or one of these replicas is offline.
	IsBlocked bool `json:"blocked,omitempty"`
	// IsIgnored is true if the move is requested in ZooKeeper, but the controller has not started it.
	IsIgnored bool `json:"ignored,omitempty"`
}

// Copies sums up the replicas that reassignments are copying to one broker.
type Copies struct {
	Replicas int
	// IsMeasured is true if Bytes and BytesLeft are known.
	IsMeasured bool
	// Bytes is the size of the leaders' logs.
	Bytes     int64
	BytesLeft int64
	// Throttle is what limits the copies.
	Throttle CopyThrottle
	// End is when the copies should be complete, or zero if that is unknown.
	End time.Time
}

// CopyThrottle sums up the throttles of some replicas that are being copied.
type CopyThrottle struct {
	IsUnknown    bool
	HasThrottled bool
	HasFree      bool
	// Rate is the lowest limit in bytes per second, or 0 if the brokers hide it.
	Rate int64
}

// Add adds the throttles of other replicas.
func (t *CopyThrottle) Add(other CopyThrottle) {
	t.IsUnknown = t.IsUnknown || other.IsUnknown
	t.HasThrottled = t.HasThrottled || other.HasThrottled
	t.HasFree = t.HasFree || other.HasFree
	if t.Rate == 0 || other.Rate > 0 && other.Rate < t.Rate {
		t.Rate = other.Rate
	}
}

// KnowsReassignments reports whether a poll has found out which replicas are being copied.
func KnowsReassignments(s *Snapshot) bool { return KnowsISRs(s) && s.Summary.ReassignmentsKnown }

// NewReplicas returns the replicas that a reassignment is adding to a partition, and that are not in sync yet.
func (p *Partition) NewReplicas() (ids []int32) {
	for _, id := range p.Adding {
		if p.State == StateRecorded && !p.InISR(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// MarkRemoving records which replicas a reassignment will remove when it ends. Replicas must not change afterwards.
func (p *Partition) MarkRemoving(ids []int32) {
	p.removing = 0
	for i, id := range p.Replicas {
		if slices.Contains(ids, id) {
			p.removing |= 1 << i
		}
	}
}

// IsRemoving reports whether a reassignment will remove a replica. It only knows the first 16 replicas.
func (p *Partition) IsRemoving(id int32) bool {
	i := slices.Index(p.Replicas, id)
	return i >= 0 && p.removing&(1<<i) != 0
}

// HasReplicas reports whether a partition is assigned to all of these brokers. A reassignment removes replicas only when
// it ends.
func (p *Partition) HasReplicas(ids []int32) bool {
	return !slices.ContainsFunc(ids, func(id int32) bool { return !slices.Contains(p.Replicas, id) })
}

// Move is one partition in the JSON file for kafka-reassign-partitions.sh.
type Move struct {
	PartitionName
	Replicas []int32 `json:"replicas"`
}

// ReassignmentObstacle returns a step that says why no reassignment can start now, and whether there is one.
func ReassignmentObstacle(s *Snapshot) (step advice.Advice, isBlocked bool) {
	if doubt := ControllerDoubt(s); doubt != "" {
		return advice.Do("await controller", "evenkeel cannot suggest a command right now, because %s.", doubt), true
	}
	isMoved := s.Summary != nil && s.Summary.Reassigning > 0
	if !isMoved && !s.ProbeTopic.IsBeingMoved() {
		return advice.Advice{}, false
	}
	return advice.Do("await other reassignment", "Wait for the current reassignment to finish, "+
		"because the reassignment tool will not start a second one. evenkeel will then suggest a command."), true
}
