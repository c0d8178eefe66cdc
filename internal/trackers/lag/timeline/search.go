package timeline

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

// maxWaitingShare is the inverse of the share of a log that a group may have left to read, if it is assumed to keep up.
const maxWaitingShare = 100

// Search finds out when some messages of one log were written. Kafka allows one timestamp per partition in a request, so
// the caller alternates between Next and Add.
//
// A search works on a copy of the log's history, and [Logs.Observe] applies the responses to the original. Searches
// may run concurrently with each other, but must end before Observe.
type Search struct {
	log  *timeline
	copy *timeline

	// start and end are the log's offsets in this poll, and read says when they were read.
	start, end int64
	read       *cluster.Outcome
	clock      *window.Clock

	// offsets contains the messages whose age is still unknown.
	offsets []int64
	// requested is a single lookup that checks the log's timestamps, or zero.
	requested       time.Time
	hasAskedAtStart bool
	// endsIfIdle is true if the search leaves a log that seems idle to the next poll, which checks its timestamps first.
	endsIfIdle bool
}

// begin copies the history. Only searches that get their turn take that memory.
func (s *Search) begin() {
	s.copy = new(*s.log)
	s.copy.marks = slices.Clone(s.log.marks)
	s.copy.observe(s.end, s.read.Started, s.read.Finished, s.clock.Interval)
	// A poll may not have time for all groups, so each one starts with other groups.
	first := len(s.offsets) * s.clock.Slot / window.Slots
	s.offsets = slices.Concat(s.offsets[first:], s.offsets[:first])
}

// Next returns the timestamp to look up, or false if the search has ended.
func (s *Search) Next() (at time.Time, needed bool) {
	if s.copy == nil {
		s.begin()
	}
	if at := s.requested; !at.IsZero() {
		s.requested = time.Time{}
		return at, true
	}
	for ; len(s.offsets) > 0; s.offsets = s.offsets[1:] {
		at, needed = s.copy.nextLookup(s.offsets[0], s.read.Finished, s.clock.Resolution())
		if !needed {
			continue
		}
		// Retention keeps moving the start of the log, and one lookup is enough to find the oldest message.
		if s.offsets[0] == s.start && !s.hasAskedAtStart {
			s.hasAskedAtStart = true
			return oldestMessage, true
		}
		return at, true
	}
	return time.Time{}, false
}

// Add narrows the search by the response to the last lookup.
func (s *Search) Add(r TimestampOffset) {
	s.copy.addResult(r, s.start, s.read.Finished, s.clock.Resolution())
	hasBecomeIdle := s.log.seemedIdleAt == 0 && s.copy.seemedIdleAt != 0
	if s.endsIfIdle && hasBecomeIdle {
		s.offsets = nil
	}
}

// Plan collects the searches of one poll.
type Plan struct {
	Logs     *Logs
	Clock    *window.Clock
	Metadata *cluster.TopicMetadata
	// Read says when this poll has read the offsets. LastRead is when the last poll has asked for them, or zero.
	Read            cluster.Outcome
	LastRead        time.Time
	HasTransactions bool

	searches map[string]map[int32]*Search
	// waiting contains the messages that their groups will probably have read by the next poll.
	waiting []unreadMessage
}

// Reader describes a group to a [Plan].
type Reader struct {
	// MayWait is true if the group has members, and IsRestored if it is known from the state file. Both are false unless
	// another poll follows.
	MayWait, IsRestored bool
	// OldestUnread returns the offset of the oldest message that the group has not read.
	OldestUnread func(offsets *cluster.GroupOffsets, committed cluster.Offset, p *cluster.Partition) int64
}

// Searches returns the searches by topic and partition. They include the requested lookups of single timestamps.
func (plan *Plan) Searches(requested map[string]map[int32]time.Time) map[string]map[int32]*Search {
	// A log that is searched anyway has nothing to gain from waiting.
	for _, m := range plan.waiting {
		if search := plan.searches[m.Topic][m.Partition]; search != nil {
			search.offsets = append(search.offsets, m.offset)
		}
	}
	for name, partitions := range requested {
		topic := plan.Metadata.Topic(name)
		for id, at := range partitions {
			if p := topic.Partition(id); hasLog(topic, p) {
				plan.search(topic, p).requested = at
			}
		}
	}
	return plan.searches
}

// AddUnread adds the oldest unread message in each partition of a topic, unless its age is known. If another poll
// follows, it leaves out those that the group is about to read.
func (plan *Plan) AddUnread(r Reader, offsets *cluster.GroupOffsets) {
	topic := plan.Metadata.Topic(offsets.Topic)
	if !topic.IsMonitored() {
		return
	}
	logs := plan.Logs.add(topic).partitions
	for _, c := range offsets.Commits {
		p := topic.Partition(c.Partition)
		if !hasLog(topic, p) || !c.Offset.Known() {
			continue
		}
		next := r.OldestUnread(offsets, c.Offset, p)
		if next >= p.End.Int() {
			continue
		}
		if r.MayWait && plan.mayKeepUp(p, &logs[p.ID].timeline, next) {
			plan.waiting = append(plan.waiting, unreadMessage{cluster.NameOf(topic, p), next})
			continue
		}
		plan.add(topic, p, &logs[p.ID].timeline, next)
		if search := plan.searches[topic.Name][p.ID]; search != nil && r.IsRestored && plan.mayBeUnsaved(search.log, next) {
			search.endsIfIdle = true
		}
		plan.checkTimestamps(topic, p, &logs[p.ID].timeline, next)
		// The age of the newest record shows whether one aborted transaction may have written all unread ones.
		if plan.HasTransactions {
			plan.add(topic, p, &logs[p.ID].timeline, p.End.Int()-1)
		}
		if plan.HasTransactions && next == c.Offset.Int() {
			plan.addAfterMarkers(topic, p, &logs[p.ID].timeline, next)
		}
	}
}

// addAfterMarkers adds the record that counts as the oldest unread message if the one at an offset is a transaction marker.
func (plan *Plan) addAfterMarkers(topic *cluster.Topic, p *cluster.Partition, log *timeline, offset int64) {
	after := offset + 1
	if pause, found := log.PauseAfterMarkers(offset); found {
		after = pause.End
	}
	if after < p.End.Int() {
		plan.add(topic, p, log, after)
	}
}

// mayKeepUp reports whether a new message is near the end of a log that the last poll has not read, as after a restart of
// evenkeel or the broker. A group that keeps up then needs no lookup: in the next poll, it waits only for messages that
// evenkeel has seen arrive.
func (plan *Plan) mayKeepUp(p *cluster.Partition, log *timeline, offset int64) bool {
	if !plan.LastRead.IsZero() && log.lastSeen() >= plan.LastRead.UnixMilli() {
		return false
	}
	if _, _, wasSeen := log.WriteTimeBounds(offset); wasSeen {
		return false
	}
	return p.End.Int()-offset <= (p.End.Int()-p.Start.Int())/maxWaitingShare
}

// mayBeUnsaved reports whether a message may have arrived just before a restart, too late for the state file. A slow
// producer clock would then make a group that was on time look far behind.
func (plan *Plan) mayBeUnsaved(log *timeline, offset int64) bool {
	least, _ := log.ObservedAge(offset, plan.Read.Finished)
	return least < plan.Clock.Resolution()
}

func (plan *Plan) add(topic *cluster.Topic, p *cluster.Partition, log *timeline, offset int64) {
	if _, needed := log.nextLookup(offset, plan.Read.Finished, plan.Clock.Resolution()); needed {
		s := plan.search(topic, p)
		s.offsets = append(s.offsets, offset)
	}
}

// checkTimestamps asks for the first new messages of a log that has seemed idle. The lookup finds none if their timestamps
// are so old that the age of the message at an offset is more than 10% off.
func (plan *Plan) checkTimestamps(topic *cluster.Topic, p *cluster.Partition, log *timeline, offset int64) {
	now := plan.Read.Finished
	if !log.awaitsCheck(now, plan.Clock.Resolution()) {
		return
	}
	last := log.marks[len(log.marks)-1]
	isFirstGrowth := last.seen <= log.seemedIdleAt && p.End.Int() > last.End
	if _, latest, ok := log.WriteTimeBounds(offset); ok && isFirstGrowth {
		at := time.UnixMilli(last.Last).Add(-max(2*plan.Clock.Resolution(), AgeAt(now, latest)/10)).Truncate(time.Millisecond)
		if s := plan.search(topic, p); at.After(s.requested) {
			s.requested = at
		}
	}
}

// search returns the search in a partition, after adding it if it is missing.
func (plan *Plan) search(topic *cluster.Topic, p *cluster.Partition) *Search {
	s := plan.searches[topic.Name][p.ID]
	if s == nil {
		s = &Search{
			log:   &plan.Logs.add(topic).partitions[p.ID].timeline,
			start: p.Start.Int(),
			end:   p.End.Int(),
			read:  &plan.Read,
			clock: plan.Clock,
		}
		plan.searches = lazymap.Put(plan.searches, topic.Name, lazymap.Put(plan.searches[topic.Name], p.ID, s))
	}
	return s
}
