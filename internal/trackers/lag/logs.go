package lag

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// logs is the history of the logs that groups consume.
type logs struct {
	topics map[string]*topicLog
	// saved contains the logs of an earlier process until the metadata of their topics is known.
	saved map[string]SavedLog
	// maxParked is how many logs with parked groups keep all of their marks. isThinned is true if there are more.
	maxParked int
	isThinned bool
}

type topicLog struct {
	// identity has only ID and Created.
	identity   cluster.Topic
	partitions []log
	isUsed     bool
	// isRestored is true for a topic from the state file until this process has read the offsets of all groups.
	isRestored bool
}

type log struct {
	// starts and ends contain an offset for each slot, or -1 if it is unknown.
	starts, ends [windowSlots]int64
	timeline
	// wanted is the lowest offset at which a group waits that may alert.
	wanted int64
	// parked is the highest offset of a parked group, or -1. followed is the lowest offset of any other group.
	parked, followed int64
}

// noOffsets contains an unknown offset for every slot.
var noOffsets = [windowSlots]int64(slices.Repeat([]int64{-1}, windowSlots))

// maxExtraPartitions limits how far partition IDs may exceed the number of partitions, so that an invalid ID cannot
// exhaust the memory.
const maxExtraPartitions = 1000

func isTracked(t *cluster.Topic, partition int32) bool {
	return partition >= 0 && int(partition) < len(t.Partitions)+maxExtraPartitions
}

// addConsumed adds the logs of topics that groups have commits for, or whose partitions they own.
func (l *logs) addConsumed(metadata *cluster.TopicMetadata, groups *cluster.Groups) {
	for g := range cluster.AllGroups(groups) {
		for i := range g.Topics {
			if topic := metadata.Topic(g.Topics[i].Topic); topic.IsMonitored() {
				l.add(topic)
			}
		}
		// The first message in an empty topic must be noticed, too.
		for name := range g.Assigned {
			if topic := metadata.Topic(name); topic.IsMonitored() {
				l.add(topic).isUsed = true
			}
		}
	}
}

// add returns the logs of a topic, with one for each of its current partitions.
func (l *logs) add(topic *cluster.Topic) *topicLog {
	t := l.topics[topic.Name]
	if t == nil || !isSame(&t.identity, topic) {
		t = &topicLog{partitions: make([]log, 0, len(topic.Partitions))}
		l.topics[topic.Name] = t
	}
	t.identity = cluster.Topic{ID: topic.ID, Created: topic.Created}
	// The partitions are sorted, so a topic that has not grown costs one comparison.
	for i := len(topic.Partitions) - 1; i >= 0 && int(topic.Partitions[i].ID) >= len(t.partitions); i-- {
		for id := topic.Partitions[i].ID; isTracked(topic, id) && len(t.partitions) <= int(id); {
			t.partitions = append(t.partitions, log{starts: noOffsets, ends: noOffsets})
		}
	}
	return t
}

func isSame(a, b *cluster.Topic) bool {
	same, _ := a.Same(b)
	return same
}

// noSlot is the slot of a poll without groups, which does not count for their windows.
const noSlot = -1

// hasLog reports whether a partition exists, and the poll has read its offsets.
func hasLog(t *cluster.Topic, p *cluster.Partition) bool {
	return p != nil && isTracked(t, p.ID) && p.Start.Known() && p.End.Known()
}

// observe adds the ends of the logs and the responses to lookups to their timelines, and stores the offsets in a slot.
func (l *logs) observe(metadata *cluster.TopicMetadata, outcome cluster.Outcome, results []TimestampOffset, interval time.Duration, slot int) {
	maps.DeleteFunc(l.topics, func(name string, _ *topicLog) bool { return metadata.Topic(name) == nil })
	for name := range l.topics {
		topic := metadata.Topic(name)
		// The topic may have changed while its groups were missing.
		t := l.add(topic)
		for i := range topic.Partitions {
			p := &topic.Partitions[i]
			if !hasLog(topic, p) {
				continue
			}
			log := &t.partitions[p.ID]
			log.observe(p.End.Int(), outcome.Started, outcome.Finished, interval)
			if slot != noSlot {
				log.starts[slot] = p.Start.Int()
				log.ends[slot] = p.End.Int()
			}
		}
	}
	for _, r := range results {
		topic := metadata.Topic(r.Topic)
		if p := topic.Partition(r.Partition); hasLog(topic, p) {
			l.add(topic).partitions[p.ID].addResult(r, p.Start.Int(), outcome.Finished, 2*interval)
		}
	}
}

func (l *logs) forgetLost(loss cluster.Loss) {
	if t := l.topics[loss.Topic]; t != nil && int(loss.Partition) < len(t.partitions) && loss.After.Before(loss.Before) {
		t.partitions[loss.Partition].forgetLost(loss.After.Int(), loss.Before.Int())
	}
}

func (l *logs) clearSlot(slot int) {
	for _, t := range l.topics {
		for i := range t.partitions {
			t.partitions[i].starts[slot] = -1
			t.partitions[i].ends[slot] = -1
		}
	}
}

// keepUnread keeps the history of the messages that a group consumes next.
func (l *logs) keepUnread(h *history, slot int) {
	for name, t := range h.topics {
		log := l.topics[name]
		if log == nil {
			continue
		}
		log.isUsed = true
		if !isSame(&log.identity, &t.identity) {
			continue
		}
		for id := range min(len(t.partitions), len(log.partitions)) {
			if commit := t.partitions[id].lastCommit; commit != noCommit {
				log.partitions[id].keep(max(commit, log.partitions[id].starts[slot], 0), t)
			}
		}
	}
}

// keepAll is for a group whose offsets this process has not seen yet, so that it may be waiting for any message.
func (l *logs) keepAll(m *GroupMemory) {
	for _, name := range slices.AppendSeq(slices.Clip(m.Consumed), maps.Keys(m.Logs)) {
		if t := l.topics[name]; t != nil {
			t.keepAll(&topicHistory{isExpected: true})
		}
	}
}

func (t *topicLog) keepAll(h *topicHistory) {
	t.isUsed = true
	for id := range t.partitions {
		t.partitions[id].keep(0, h)
	}
}

// keepRestored keeps the logs from the state file while a group has not been read. The state file does not say which
// topics a retired group has offsets in, or which leftover topics another group has.
func (l *logs) keepRestored(hasUnreadGroup bool) {
	for _, t := range l.topics {
		t.isRestored = t.isRestored && hasUnreadGroup
		if t.isRestored {
			t.keepAll(&topicHistory{isParked: true})
		}
	}
}

func (l *log) keep(offset int64, t *topicHistory) {
	l.needed = min(l.needed, offset)
	if len(l.marks) >= maxMarks {
		l.commits = append(l.commits, offset)
	}
	if t.isExpected {
		l.wanted = min(l.wanted, offset)
	}
	if t.isParked {
		l.parked = max(l.parked, offset)
	} else {
		l.followed = min(l.followed, offset)
	}
}

// prune drops the topics and marks that no group needs. It also keeps those of groups that could not be read in this poll.
func (l *logs) prune(memories map[string]*GroupMemory, histories map[string]*history, slot int, now time.Time) {
	for _, t := range l.topics {
		for i := range t.partitions {
			t.partitions[i].needed = math.MaxInt64
			t.partitions[i].commits = t.partitions[i].commits[:0]
			t.partitions[i].wanted = math.MaxInt64
			t.partitions[i].followed = math.MaxInt64
			t.partitions[i].parked = -1
			t.partitions[i].wasMisdated = false
		}
	}
	hasUnreadGroup := false
	for name, m := range memories {
		if h := histories[name]; h != nil && h.known {
			l.keepUnread(h, slot)
			continue
		}
		hasUnreadGroup = hasUnreadGroup || !m.IsDeleted
		if !m.Oldest.IsZero() {
			l.keepAll(m)
		}
	}
	l.keepRestored(hasUnreadGroup)
	maps.DeleteFunc(l.topics, func(_ string, t *topicLog) bool { return !t.isUsed })
	for _, t := range l.topics {
		t.isUsed = false
		for i := range t.partitions {
			log := &t.partitions[i]
			log.prune()
			slices.Sort(log.commits)
			log.makeRoom(now.UnixMilli())
		}
	}
	l.thin()
}
