package lag

import (
	"reflect"
	"sort"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
)

const (
	windowSlots = window.Slots
	maxMarkers  = window.MaxMarkers

	// The tracker must keep to these limits of its stages.
	maxMarks           = 128
	minSpareMarks      = maxMarks / 2
	testMarks          = 8
	maxGuesses         = 4
	maxExtraPartitions = 1000
	measurementGap     = 10 * time.Minute
)

// loggedTopics returns the map of the topics that have a log history. Tests use it to measure their memory.
func (t *Tracker) loggedTopics() reflect.Value {
	return reflect.ValueOf(t.logs).Elem().FieldByName("topics")
}

// loggedPartitions returns the slice of the logs of topic t.
func (t *Tracker) loggedPartitions() reflect.Value {
	return t.loggedTopics().MapIndex(reflect.ValueOf("t")).Elem().FieldByName("partitions")
}

// marks returns the slice of the marks of its first partition.
func (t *Tracker) marks() reflect.Value { return t.loggedPartitions().Index(0).FieldByName("marks") }

const interval = 15 * time.Second

// testLog is a log with the write times of its messages.
type testLog struct {
	times []time.Time // by offset
}

// end returns the log end offset at a time.
func (w *testLog) end(at time.Time) int64 {
	return int64(sort.Search(len(w.times), func(i int) bool { return w.times[i].After(at) }))
}

// since returns the first message with at least the given timestamp, like a broker.
func (w *testLog) since(from, now time.Time) (cluster.Offset, time.Time) {
	for i, t := range w.times {
		if !t.Before(from) && !t.After(now) {
			return cluster.OffsetAt(int64(i)), t
		}
	}
	return cluster.UnknownOffset, time.Time{}
}

// steady returns a log with n messages at regular intervals.
func steady(begin time.Time, n int, every time.Duration) *testLog {
	w := &testLog{}
	for i := range n {
		w.times = append(w.times, begin.Add(time.Duration(i)*every))
	}
	return w
}
