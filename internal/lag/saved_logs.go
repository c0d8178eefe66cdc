package lag

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxSavedMarks limits the logs in the state file to about a megabyte. With more marks than that, only some of each log
// are saved. If even minSavedMarks for each log are too many, the last topics in the alphabet are left out.
const (
	maxSavedMarks = 30_000
	minSavedMarks = 3
)

// SavedLog contains the log ends that evenkeel has seen in the partitions of a topic that have unread messages.
type SavedLog struct {
	// Topic is the identity of the topic.
	Topic string `json:"topic"`
	// Ends contains triples of an offset, and the first and the last time in milliseconds that it was the end.
	Ends map[int32][][3]int64 `json:"ends"`
}

// Logs returns the log history that has to survive a restart, by topic. It contains only evenkeel's own observations.
func (t *Tracker) Logs() map[string]SavedLog {
	// The messages of unused groups and old topics are left out unless there is room for all marks.
	first := func(l *log) int64 { return l.needed }
	if t.countWaitedFor(first) > maxSavedMarks/maxMarks {
		first = func(l *log) int64 { return l.wanted }
	}
	all := map[string]SavedLog{}
	maps.Copy(all, t.logs.saved)
	perLog := max(maxSavedMarks/max(t.countWaitedFor(first), 1), minSavedMarks)
	left := maxSavedMarks
	for _, name := range slices.Sorted(maps.Keys(t.logs.topics)) {
		topic := t.logs.topics[name]
		saved := SavedLog{Topic: topic.identity.Identity(), Ends: map[int32][][3]int64{}}
		for i := range topic.partitions {
			if l := &topic.partitions[i]; left >= perLog && t.isWaitedFor(l, first(l)) {
				saved.Ends[int32(i)] = l.savedEnds(first(l), perLog)
				left -= perLog
				all[name] = saved
			}
		}
	}
	return all
}

// isWaitedFor reports whether the message at an offset was there before the last poll.
func (t *Tracker) isWaitedFor(l *log, offset int64) bool {
	least, _ := l.observedAge(offset, t.previous)
	return least >= t.interval/2
}

func (t *Tracker) countWaitedFor(first func(*log) int64) (count int) {
	for _, topic := range t.logs.topics {
		for i := range topic.partitions {
			if l := &topic.partitions[i]; t.isWaitedFor(l, first(l)) {
				count++
			}
		}
	}
	return count
}

// savedEnds returns at most n observed ends. They include those around an offset, and the last one.
func (l *log) savedEnds(offset int64, n int) (ends [][3]int64) {
	for _, m := range l.marks {
		if m.seen == 0 {
			continue
		}
		if m.end <= offset {
			ends = ends[:0]
		}
		ends = append(ends, [3]int64{m.end, m.seen, m.last})
	}
	if len(ends) <= n {
		return ends
	}
	some := [][3]int64{ends[0]}
	for i := range n - 1 {
		some = append(some, ends[1+i*(len(ends)-2)/(n-2)])
	}
	return some
}

// restore adds the saved logs of the topics whose partitions are known.
func (l *logs) restore(metadata *cluster.TopicMetadata) {
	for name, saved := range l.saved {
		topic := metadata.Topic(name)
		if topic != nil && topic.Unreadable {
			continue
		}
		delete(l.saved, name)
		if !topic.IsMonitored() || !topic.HasIdentity(saved.Topic) {
			continue
		}
		partitions := l.add(topic).partitions
		for id := range partitions {
			for _, end := range saved.Ends[int32(id)] {
				partitions[id].observe(end[0], time.UnixMilli(end[2]), time.UnixMilli(end[1]), 0)
			}
		}
	}
}
