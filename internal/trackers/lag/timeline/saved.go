package timeline

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Save returns the log history that has to survive a restart, by topic. It contains only evenkeel's own observations.
func (l *Logs) Save(now time.Time, interval time.Duration) map[string]SavedLog {
	// The messages of unused groups and old topics are left out unless there is room for all marks.
	const maxComplete = maxSavedMarks / maxMarks
	waited := l.waitedFor(func(l *Log) int64 { return l.needed }, maxComplete+1, now, interval)
	if len(waited) > maxComplete {
		waited = l.waitedFor(func(l *Log) int64 { return l.wanted }, maxSavedMarks/minSavedMarks, now, interval)
	}
	all := map[string]SavedLog{}
	maps.Copy(all, l.saved)
	var saved SavedLog
	for i, w := range waited {
		topic := l.topics[w.Topic]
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
func (l *Logs) waitedFor(first func(*Log) int64, limit int, now time.Time, interval time.Duration) (found []unreadMessage) {
	for _, name := range slices.Sorted(maps.Keys(l.topics)) {
		logs := l.topics[name].partitions
		for i := 0; i < len(logs) && len(found) < limit; i++ {
			offset := first(&logs[i])
			if least, _ := logs[i].ObservedAge(offset, now); least >= interval/2 {
				found = append(found, unreadMessage{cluster.PartitionName{Topic: name, Partition: int32(i)}, offset})
			}
		}
	}
	return found
}

// savedEnds returns at most n observed ends. They include those around an offset, and the last one.
func (l *Log) savedEnds(offset int64, n int) [][3]int64 {
	// This buffer stays on the stack.
	ends := make([][3]int64, 0, maxMarks)
	for _, m := range l.marks {
		if m.seen == 0 {
			continue
		}
		if m.End <= offset {
			ends = ends[:0]
		}
		ends = append(ends, [3]int64{m.End, m.seen, m.Last})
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

// Restore adds the saved logs of the topics whose partitions are known.
func (l *Logs) Restore(metadata *cluster.TopicMetadata) {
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
		restored.awaitsGroups = true
		partitions := restored.partitions
		for id := range partitions {
			for _, end := range saved.Ends[int32(id)] {
				partitions[id].observe(end[0], time.UnixMilli(end[2]), time.UnixMilli(end[1]), 0)
			}
		}
	}
}
