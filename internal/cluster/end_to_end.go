package cluster

import (
	"errors"
	"slices"
	"time"
)

// EndToEnd is what the records of the probe show about a broker: those that were written while it led their
// partition.
type EndToEnd struct {
	Sent         int
	Acknowledged int
	Read         int
	Lost         int // acknowledged, but missing in the log
	Repeated     int // more than once in the log
	AckTimes     Histogram
	ReadTimes    Histogram

	// Waiting is how long the broker has acknowledged nothing; 0 if it acknowledged the last record.
	Waiting time.Duration
	// AckTime is the third quartile of the times until the last records were acknowledged; 0 if there were too few.
	AckTime time.Duration
	Err     error // of the last record; nil if it was acknowledged
	// ReadErr is the error of the last attempt to read records.
	ReadErr error
	// IsWithheld is true if the probe has stopped writing, because its earlier writes may be blocking I/O threads.
	IsWithheld bool
}

// Probing is how well the probe does its job.
type Probing struct {
	Topic string
	// Unprobed contains the running brokers of Snapshot.ProbedBrokers through which no record comes back.
	Unprobed []int32
	// IsStarting is true while that is not known of all brokers.
	IsStarting bool
	// Leaving contains the brokers that have recently lost replicas, and so get no new ones of the probe.
	Leaving []int32
	// TopicErr is why the topic or partitions could not be created.
	TopicErr error
	// ElectionErr is why their preferred leaders could not be elected.
	ElectionErr error
}

// ErrPaused is the [Probing.ElectionErr] during a pause.
var ErrPaused = errors.New("elections are paused")

// rejectedAfter is how long a broker may not answer a write. If it only waits for a follower, it answers after 10 s.
const rejectedAfter = 20 * time.Second

// AcceptsNothing reports whether the probe has found that the broker accepts no messages.
func (b *Broker) AcceptsNothing() bool {
	return b.EndToEnd != nil && b.EndToEnd.Waiting >= rejectedAfter
}

// Histogram counts durations.
type Histogram struct {
	Counts []int // by the index of the first bucket that contains the duration; nil if there are none
	Sum    time.Duration
}

// HistogramBuckets are the upper limits of the buckets. The last bucket has none.
var HistogramBuckets = []time.Duration{
	time.Millisecond, 2 * time.Millisecond, 5 * time.Millisecond,
	10 * time.Millisecond, 20 * time.Millisecond, 50 * time.Millisecond,
	100 * time.Millisecond, 200 * time.Millisecond, 500 * time.Millisecond,
	time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second,
}

// Add counts a duration.
func (h *Histogram) Add(d time.Duration) {
	if h.Counts == nil {
		h.Counts = make([]int, len(HistogramBuckets)+1)
	}
	bucket, _ := slices.BinarySearch(HistogramBuckets, d)
	h.Counts[bucket]++
	h.Sum += d
}

// Clone returns a copy.
func (h Histogram) Clone() Histogram {
	h.Counts = slices.Clone(h.Counts)
	return h
}
