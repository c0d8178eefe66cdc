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
	const maxComplete = maxSavedMarks / maxMarks
	waited := t.waitedFor(func(l *log) int64 { return l.needed }, maxComplete+1)
	if len(waited) > maxComplete {
		waited = t.waitedFor(func(l *log) int64 { return l.wanted }, maxSavedMarks/minSavedMarks)
	}
	all := map[string]SavedLog{}
	maps.Copy(all, t.logs.saved)
	var saved SavedLog
	for i, w := range waited {
		topic := t.logs.topics[w.Topic]
		if i == 0 || w.Topic != waited[i-1].Topic {
			saved = SavedLog{Topic: topic.identity.Identity(), Ends: map[int32][][3]int64{}}
			all[w.Topic] = saved
		}
		saved.Ends[w.Partition] = topic.partitions[w.Partition].savedEnds(w.offset, maxSavedMarks/len(waited))
	}
	return all
}

type unreadMessage struct {
	cluster.PartitionName
	offset int64
}

// waitedFor returns the first unread message of at most limit logs, if it was there before the last poll.
func (t *Tracker) waitedFor(first func(*log) int64, limit int) (found []unreadMessage) {
	for _, name := range slices.Sorted(maps.Keys(t.logs.topics)) {
		logs := t.logs.topics[name].partitions
		for i := 0; i < len(logs) && len(found) < limit; i++ {
			offset := first(&logs[i])
			if least, _ := logs[i].observedAge(offset, t.previous); least >= t.interval/2 {
				found = append(found, unreadMessage{cluster.PartitionName{Topic: name, Partition: int32(i)}, offset})
			}
		}
	}
	return found
}

// savedEnds returns at most n observed ends. They include those around an offset, and the last one.
func (l *log) savedEnds(offset int64, n int) [][3]int64 {
	// This buffer stays on the stack.
	ends := make([][3]int64, 0, maxMarks)
	for _, m := range l.marks {
		if m.seen == 0 {
			continue
		}
		if m.end <= offset {
			ends = ends[:0]
		}
		ends = append(ends, [3]int64{m.end, m.seen, m.last})
	}
	some := make([][3]int64, 0, min(n, len(ends)))
	if len(ends) <= n {
		return append(some, ends...)
	}
	some = append(some, ends[0])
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
		restored := l.add(topic)
		restored.isRestored = true
		partitions := restored.partitions
		for id := range partitions {
			for _, end := range saved.Ends[int32(id)] {
				partitions[id].observe(end[0], time.UnixMilli(end[2]), time.UnixMilli(end[1]), 0)
			}
		}
	}
}
