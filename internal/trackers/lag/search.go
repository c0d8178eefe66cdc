package lag

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxWaitingShare is the inverse of the share of a log that a group may have left to read, if it is assumed to keep up.
const maxWaitingShare = 100

// Search finds out when some messages of one log were written. Kafka allows one timestamp per partition in a request, so
// the caller alternates between Next and Add.
//
// A search works on a copy of the log's history, and [Tracker.Observe] applies the responses to the original. Searches
// may run concurrently with each other, but must end before Observe.
type Search struct {
	log  *timeline
	copy *timeline

	// start and end are the log's offsets in this poll, and read says when they were read.
	start, end int64
	read       *cluster.Outcome
	slots      *slots

	// offsets contains the messages whose age is still unknown.
	offsets []int64
	// requested is a single lookup that checks the log's timestamps, or zero.
	requested       time.Time
	hasAskedAtStart bool
	// endsIfIdle is true if the search leaves a log that seems idle to the next poll, which checks its timestamps first.
	endsIfIdle bool
}

// Searches returns a search for each log that has unread messages of unknown age, by topic and partition. The snapshot
// must have its metadata and offsets.
func Searches(lookups OffsetLookups, s *cluster.Snapshot) map[string]map[int32]*Search {
	t := lookups.tracker
	if t == nil {
		t = NewTracker(0)
	}
	metadata, _ := s.Metadata.Get()
	t.logs.restore(metadata)
	plan := searchPlan{Tracker: t, metadata: metadata, read: s.Outcomes[cluster.SourceOffsets], hasNextPoll: lookups.hasNextPoll}
	if groups, ok := s.Groups.Get(); ok && lookups.tracker != nil {
		for g := range cluster.AllGroups(groups) {
			for i := range g.Topics {
				plan.addUnread(g, &g.Topics[i])
			}
		}
	}
	// A log that is searched anyway has nothing to gain from waiting.
	for _, m := range plan.waiting {
		if search := plan.searches[m.Topic][m.Partition]; search != nil {
			search.offsets = append(search.offsets, m.offset)
		}
	}
	for name, partitions := range lookups.Since {
		topic := metadata.Topic(name)
		for id, at := range partitions {
			if p := topic.Partition(id); hasLog(topic, p) {
				plan.search(topic, p).requested = at
			}
		}
	}
	return plan.searches
}

// searchPlan collects the searches of one poll.
type searchPlan struct {
	*Tracker
	metadata *cluster.TopicMetadata
	read     cluster.Outcome
	searches map[string]map[int32]*Search
	// waiting contains the messages that their groups will probably have read by the next poll.
	waiting     []unreadMessage
	hasNextPoll bool
}

// addUnread adds the oldest unread message in each partition of a topic, unless its age is known. If another poll
// follows, it leaves out those that the group is about to read.
func (plan *searchPlan) addUnread(g *cluster.Group, offsets *cluster.GroupOffsets) {
	topic := plan.metadata.Topic(offsets.Topic)
	if !topic.IsMonitored() {
		return
	}
	logs := plan.logs.add(topic).partitions
	hasTransactions := plan.metadata.Topic(transactionsTopic) != nil
	mayWait := plan.hasNextPoll && g.Members > 0
	var known *topicHistory
	if h := plan.histories[g.Name]; h != nil {
		known = h.topics[topic.Name]
	}
	for _, c := range offsets.Commits {
		p := topic.Partition(c.Partition)
		if !hasLog(topic, p) || !c.Offset.Known() {
			continue
		}
		next := oldestUnread(known, offsets, c.Offset, p)
		if next >= p.End.Int() {
			continue
		}
		if mayWait && plan.mayKeepUp(p, &logs[p.ID].timeline, next) {
			plan.waiting = append(plan.waiting, unreadMessage{cluster.NameOf(topic, p), next})
			continue
		}
		plan.add(topic, p, &logs[p.ID].timeline, next)
		if search := plan.searches[topic.Name][p.ID]; search != nil && plan.mayBeUnsaved(g, search.log, next) {
			search.endsIfIdle = true
		}
		plan.checkTimestamps(topic, p, &logs[p.ID].timeline, next)
		// The age of the newest record shows whether one aborted transaction may have written all unread ones.
		if hasTransactions {
			plan.add(topic, p, &logs[p.ID].timeline, p.End.Int()-1)
		}
		if hasTransactions && next == c.Offset.Int() {
			plan.addAfterMarkers(topic, p, &logs[p.ID].timeline, next)
		}
	}
}

// addAfterMarkers adds the record that counts as the oldest unread message if the one at an offset is a transaction marker.
func (plan *searchPlan) addAfterMarkers(topic *cluster.Topic, p *cluster.Partition, log *timeline, offset int64) {
	after := offset + 1
	if pause, found := log.pauseAfterMarkers(offset); found {
		after = pause.end
	}
	if after < p.End.Int() {
		plan.add(topic, p, log, after)
	}
}

// mayKeepUp reports whether a new message is near the end of a log that the last poll has not read, as after a restart of
// evenkeel or the broker. A group that keeps up then needs no lookup: in the next poll, it waits only for messages that
// evenkeel has seen arrive.
func (plan *searchPlan) mayKeepUp(p *cluster.Partition, log *timeline, offset int64) bool {
	if !plan.lastRead.IsZero() && log.lastSeen() >= plan.lastRead.UnixMilli() {
		return false
	}
	if _, _, wasSeen := log.writeTimeBounds(offset); wasSeen {
		return false
	}
	return p.End.Int()-offset <= (p.End.Int()-p.Start.Int())/maxWaitingShare
}

// mayBeUnsaved reports whether a message may have arrived just before a restart, too late for the state file. A slow
// producer clock would then make a group that was on time look far behind.
func (plan *searchPlan) mayBeUnsaved(g *cluster.Group, log *timeline, offset int64) bool {
	m := plan.memories[g.Name]
	if !plan.hasNextPoll || m == nil {
		return false
	}
	// This process has found the group itself.
	if !m.Known.Before(cmp.Or(plan.started, plan.read.Finished)) {
		return false
	}
	least, _ := log.observedAge(offset, plan.read.Finished)
	return least < plan.resolution()
}

func (plan *searchPlan) add(topic *cluster.Topic, p *cluster.Partition, log *timeline, offset int64) {
	if _, needed := log.nextLookup(offset, plan.read.Finished, plan.resolution()); needed {
		s := plan.search(topic, p)
		s.offsets = append(s.offsets, offset)
	}
}

// checkTimestamps asks for the first new messages of a log that has seemed idle. The lookup finds none if their timestamps
// are so old that the age of the message at an offset is more than 10% off.
func (plan *searchPlan) checkTimestamps(topic *cluster.Topic, p *cluster.Partition, log *timeline, offset int64) {
	now := plan.read.Finished
	if !log.awaitsCheck(now, plan.resolution()) {
		return
	}
	last := log.marks[len(log.marks)-1]
	isFirstGrowth := last.seen <= log.seemedIdleAt && p.End.Int() > last.end
	if _, latest, ok := log.writeTimeBounds(offset); ok && isFirstGrowth {
		at := time.UnixMilli(last.last).Add(-max(2*plan.resolution(), ageAt(now, latest)/10)).Truncate(time.Millisecond)
		if s := plan.search(topic, p); at.After(s.requested) {
			s.requested = at
		}
	}
}

// search returns the search in a partition, after adding it if it is missing.
func (plan *searchPlan) search(topic *cluster.Topic, p *cluster.Partition) *Search {
	s := plan.searches[topic.Name][p.ID]
	if s == nil {
		s = &Search{
			log:   &plan.logs.add(topic).partitions[p.ID].timeline,
			start: p.Start.Int(),
			end:   p.End.Int(),
			read:  &plan.read,
			slots: &plan.slots,
		}
		plan.searches = put(plan.searches, topic.Name, put(plan.searches[topic.Name], p.ID, s))
	}
	return s
}

// begin copies the history. Only searches that get their turn take that memory.
func (s *Search) begin() {
	s.copy = new(*s.log)
	s.copy.marks = slices.Clone(s.log.marks)
	s.copy.observe(s.end, s.read.Started, s.read.Finished, s.slots.interval)
	// A poll may not have time for all groups, so each one starts with other groups.
	first := len(s.offsets) * s.slots.slot / windowSlots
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
		at, needed = s.copy.nextLookup(s.offsets[0], s.read.Finished, s.slots.resolution())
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
	s.copy.addResult(r, s.start, s.read.Finished, s.slots.resolution())
	hasBecomeIdle := s.log.seemedIdleAt == 0 && s.copy.seemedIdleAt != 0
	if s.endsIfIdle && hasBecomeIdle {
		s.offsets = nil
	}
}
