package tracking

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// transactionsTopic exists if the cluster has ever had a transaction.
const transactionsTopic = "__transaction_state"

// Progress determines the status of consumer groups from consecutive snapshots. It stores a
// window of commits for each partition of a group, and a timeline for each log that a group
// consumes. It is not safe for concurrent use.
type Progress struct {
	interval   time.Duration
	resolution time.Duration // precision of the write times of messages

	times        [windowSlots]time.Time // of the observations; the current one is at slot
	slot         int
	observations int // at most windowSlots
	logs         map[string]*topicLog
	groups       map[string]*groupHistory
	memories     map[string]*GroupMemory // of all groups that were found in the last day
	lookups      OffsetLookups
	points       []point // reused buffer

	// previous is the time of the last snapshot with groups. hadAllGroups is true if all of their coordinators answered.
	previous     time.Time
	hadAllGroups bool
	hadOldGroups bool
	wereUnread   map[string]error
}

// OffsetLookups contains the offsets that the next poll should query in addition to log
// start and end offsets, to learn more about lagging groups.
type OffsetLookups struct {
	LastStable map[string]map[int32]bool      // last stable offsets, by topic and partition
	Since      map[string]map[int32]time.Time // first offset with at least this timestamp, by topic and partition
}

// request adds a partition to lookups.
func request[T any](lookups map[string]map[int32]T, topic string, partition int32, lookup T) {
	if lookups[topic] == nil {
		lookups[topic] = map[int32]T{}
	}
	lookups[topic][partition] = lookup
}

// TimestampOffset is the response to an offset lookup by timestamp.
type TimestampOffset struct {
	Topic       string
	Partition   int32
	Asked       time.Time      // the requested timestamp
	Offset      cluster.Offset // first offset with at least that timestamp; unknown if there is none
	Timestamp   time.Time      // timestamp of the message at Offset; may be zero
	Unsupported bool           // the log has no timestamps; the other results are not set
}

type topicLog struct {
	topic cluster.Topic // only ID and Created are set
	logs  []log         // by partition
	used  bool          // a group has commits for the topic, maybe one whose coordinator does not respond
}

type log struct {
	starts, ends [windowSlots]int64 // by slot; -1 if unknown
	timeline
}

// NewProgress returns a Progress for snapshots with the given poll interval. Snapshots may
// also arrive more often.
func NewProgress(interval time.Duration) *Progress {
	return &Progress{
		interval: interval, resolution: 2 * interval,
		logs: map[string]*topicLog{}, groups: map[string]*groupHistory{}, memories: map[string]*GroupMemory{},
	}
}

// Lookups returns the offset lookups for the next poll. The caller owns the maps.
func (p *Progress) Lookups() OffsetLookups { return p.lookups }

// Observe evaluates the groups of a new snapshot and sets the related fields of Group and
// Commit. It must be called before the snapshot is published. The results are the responses
// to the last Lookups.
func (p *Progress) Observe(s *cluster.Snapshot, results []TimestampOffset) {
	p.lookups = OffsetLookups{LastStable: map[string]map[int32]bool{}, Since: map[string]map[int32]time.Time{}}
	p.observeUncleanElections(s)
	groups, groupsOK := s.Groups.Get()
	metadata, metadataOK := s.Metadata.Get()
	if !groupsOK || !metadataOK {
		return
	}
	p.advanceSlot(s.Finished)
	p.chooseOffsetStorage(groups)
	p.addLogs(metadata, groups)
	p.observeLogs(metadata, s.Outcomes[cluster.SourceOffsets], results)
	e := groupEvaluator{observation: &observation{
		Progress:        p,
		now:             s.Finished,
		metadata:        metadata,
		found:           groups,
		hasTransactions: metadata.Topic(transactionsTopic) != nil,
		mirrors:         mirrorPrefixes(metadata),
		priorities:      map[cluster.PartitionName]lookupPriority{},
	}}
	for g := range cluster.AllGroups(groups) {
		e.evaluate(g)
	}
	p.previous = s.Finished
	p.wereUnread = groups.Unread
	p.hadAllGroups = !slices.Contains(s.UnreadGroupPartitions(), true)
	p.hadOldGroups = !groups.OldUnknown
	p.findHandovers(s.Finished, metadata)
	groups.Old = slices.Clone(groups.Old) // they are shared between snapshots
	for i := range groups.Old {
		topics := cluster.CloneOffsets(groups.Old[i].Topics)
		dropMissingPartitions(topics, metadata)
		groups.Old[i].Topics = topics
	}
	groups.Expired = p.expired(s.Finished, groups.OffsetsRetention)
	p.forget(s.Finished, cluster.MissingGroups(s), groups)
	p.prune(s.Finished)
}

// observeUncleanElections marks the logs of such partitions as truncated. The end of a log does not always show that,
// because new messages can reuse the offsets of the lost ones before the next poll.
func (p *Progress) observeUncleanElections(s *cluster.Snapshot) {
	for _, loss := range s.History.Losses {
		t := p.logs[loss.Topic]
		if loss.Unclean && t != nil && loss.Partition >= 0 && int(loss.Partition) < len(t.logs) {
			t.logs[loss.Partition].truncatedAt = s.Started.UnixMilli()
		}
	}
}

// chooseOffsetStorage keeps the offsets of a group in Kafka apart from those of the same name in ZooKeeper. Those in
// Kafka count, even while their coordinator is down.
func (p *Progress) chooseOffsetStorage(groups *cluster.Groups) {
	groups.InZooKeeper = slices.DeleteFunc(groups.InZooKeeper, func(g cluster.Group) bool {
		m := p.memories[g.Name]
		return m != nil && !m.InZooKeeper
	})
	if groups.Unread == nil {
		groups.Unread = map[string]error{}
	}
	for name, m := range p.memories {
		switch {
		case !m.InZooKeeper:
		case cluster.FindGroup(groups.Groups, name) != nil:
			m.InZooKeeper = false
			m.Dormant = false
			delete(p.groups, name)
		case cluster.FindGroup(groups.InZooKeeper, name) != nil:
		case groups.OldUnknown, groups.OldLimited:
			groups.Unread[name] = cluster.ErrDepends
		}
	}
}

// expired returns the late groups whose offsets Kafka has deleted.
func (p *Progress) expired(now time.Time, retention time.Duration) (expired []cluster.ExpiredGroup) {
	for name, m := range p.memories {
		if !m.Seen.Equal(now) && m.hasExpired(retention) {
			expired = append(expired, cluster.ExpiredGroup{Name: name, Active: m.lastActive(), Seen: m.Seen})
		}
	}
	return expired
}

// Memory returns what has to survive a restart, by group. The caller owns it.
func (p *Progress) Memory() map[string]GroupMemory {
	all := make(map[string]GroupMemory, len(p.memories))
	for name, m := range p.memories {
		all[name] = m.clone()
	}
	return all
}

// Restore restores the memory of an earlier process. It must be called before the first Observe.
func (p *Progress) Restore(saved map[string]GroupMemory) {
	for name, m := range saved {
		p.memories[name] = new(m.clone())
		if m.Seen.After(p.previous) {
			p.previous = m.Seen
		}
	}
}

// forget removes the memory of groups that were not found for a day, or for a week if they cannot be read.
func (p *Progress) forget(now time.Time, isMissing func(name string) bool, groups *cluster.Groups) {
	for name, m := range p.memories {
		missing := now.Sub(m.Seen).Abs()
		// A coordinator that has just moved may lack a group for a moment.
		if missing <= p.resolution {
			continue
		}
		isDeleted := isMissing(name)
		switch {
		case missing >= week, isDeleted && missing >= day:
			delete(p.memories, name)
		case isDeleted && !m.hasExpired(groups.OffsetsRetention):
			// A new group of this name has other offsets.
			m.forgetWaiting()
			m.ExpectedLoss = nil
			// From now on, its offsets in ZooKeeper count.
			if old := findOldGroup(groups, name); old != nil && len(old.Topics) > 0 {
				delete(p.memories, name)
			}
		}
	}
}

func (p *Progress) previousSlot() int { return (p.slot + windowSlots - 1) % windowSlots }

// windowLength returns how long it takes to fill a window.
func (p *Progress) windowLength() time.Duration { return windowSlots * p.interval }

// advanceSlot starts a new slot, unless the current one started less than an interval ago.
func (p *Progress) advanceSlot(now time.Time) {
	if p.observations > 0 && now.Sub(p.times[p.slot]) < p.interval*3/4 {
		return
	}
	if p.observations > 0 && now.Sub(p.times[p.slot]) > 3*p.resolution {
		p.observations = 0 // start again after a gap
	}
	p.slot = (p.slot + 1) % windowSlots
	p.observations = min(p.observations+1, windowSlots)
	p.times[p.slot] = now
	for _, t := range p.logs {
		for i := range t.logs {
			t.logs[i].starts[p.slot] = -1
			t.logs[i].ends[p.slot] = -1
		}
	}
	for _, g := range p.groups {
		g.clearSlot(p.slot)
	}
}

// addLogs adds the logs of topics that groups have commits for, or whose partitions they own.
func (p *Progress) addLogs(metadata *cluster.TopicMetadata, groups *cluster.Groups) {
	for g := range cluster.AllGroups(groups) {
		for i := range g.Topics {
			if topic := monitoredTopic(metadata, g.Topics[i].Topic); topic != nil {
				p.addLog(topic)
			}
		}
		// The first message in an empty topic must be noticed, too.
		for name := range g.Assigned {
			if _, hasOffsets := findTopic(g.Topics, name); !hasOffsets && monitoredTopic(metadata, name) != nil {
				p.addLog(metadata.Topic(name)).used = true
			}
		}
	}
}

func (p *Progress) observeLogs(metadata *cluster.TopicMetadata, outcome cluster.Outcome, results []TimestampOffset) {
	for _, r := range results {
		if t := p.logs[r.Topic]; t != nil && int(r.Partition) < len(t.logs) {
			t.logs[r.Partition].addResult(r, outcome.Finished, p.resolution)
		}
	}
	for name := range p.logs {
		topic := metadata.Topic(name)
		if topic == nil {
			delete(p.logs, name)
			continue
		}
		// The topic may have changed while its groups were missing.
		t := p.addLog(topic)
		for i := range topic.Partitions {
			partition := &topic.Partitions[i]
			if !isTracked(topic, partition.ID) {
				continue
			}
			l := &t.logs[partition.ID]
			if partition.Start.Known() && partition.End.Known() {
				l.starts[p.slot] = partition.Start.Int()
				l.ends[p.slot] = partition.End.Int()
				l.observe(partition.End.Int(), outcome.Started, outcome.Finished, p.interval)
			}
		}
	}
}

// monitoredTopic returns a topic for which groups are evaluated, or nil.
func monitoredTopic(metadata *cluster.TopicMetadata, name string) *cluster.Topic {
	topic := metadata.Topic(name)
	if !topic.IsMonitored() {
		return nil
	}
	return topic
}

// addLog returns the logs of a topic, with one for each of its current partitions.
func (p *Progress) addLog(topic *cluster.Topic) *topicLog {
	t := p.logs[topic.Name]
	if t != nil {
		if same, _ := t.topic.Same(topic); !same {
			t = nil
		}
	}
	if t == nil {
		t = &topicLog{logs: make([]log, 0, len(topic.Partitions))}
		p.logs[topic.Name] = t
	}
	t.topic = cluster.Topic{ID: topic.ID, Created: topic.Created}
	for i := range topic.Partitions {
		for id := topic.Partitions[i].ID; isTracked(topic, id) && len(t.logs) <= int(id); {
			t.logs = append(t.logs, log{starts: noOffsets, ends: noOffsets})
		}
	}
	return t
}

// noOffsets contains an unknown offset for every slot.
var noOffsets = func() (offsets [windowSlots]int64) {
	for i := range offsets {
		offsets[i] = -1
	}
	return offsets
}()

// The histories of groups that are missing from the snapshots are kept for a window, but
// at least for minGroupRetention, which should be longer than an outage of a coordinator.
const minGroupRetention = 5 * time.Minute

// prune removes data that is no longer needed. The marks of messages that groups consume next are
// kept, even if the commits or log offsets could not be read in this poll.
func (p *Progress) prune(now time.Time) {
	for _, t := range p.logs {
		for i := range t.logs {
			t.logs[i].needed = math.MaxInt64
		}
	}
	for name, g := range p.groups {
		m := p.memories[name]
		if m == nil || now.Sub(m.Seen) > max(p.windowLength(), minGroupRetention) {
			delete(p.groups, name)
			continue
		}
		for name, t := range g.topics {
			topic := p.logs[name]
			if topic == nil {
				continue
			}
			topic.used = true
			if same, _ := topic.topic.Same(&t.topic); !same {
				continue
			}
			for i := range min(len(t.partitions), len(topic.logs)) {
				l := &topic.logs[i]
				lastCommit := t.partitions[i].lastCommit
				if lastCommit >= 0 {
					l.needed = min(l.needed, max(lastCommit, l.starts[p.slot]))
				}
			}
		}
	}
	maps.DeleteFunc(p.logs, func(_ string, t *topicLog) bool { return !t.used })
	for _, t := range p.logs {
		t.used = false
		for i := range t.logs {
			t.logs[i].prune()
		}
	}
}
