package tracking

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// groupHistory is what this process has observed of a group.
type groupHistory struct {
	topics map[string]*topicHistory
	// lost contains by topic how many messages were deleted before the group consumed them.
	lost map[string]int
	// known is true if the offsets of the group have been read before.
	known bool
	// members contains the number of members by slot, for a group that does not consume topics.
	members    [windowSlots]int
	rebalances rebalances
	rateChange rateChange
	// pattern is the namePattern of the group.
	pattern string

	coordinator int32
	// coordinatorChanged is zero if the coordinator never changed.
	coordinatorChanged time.Time
}

type topicHistory struct {
	topic       cluster.Topic // only ID and Created are set
	wasExpected bool          // the group was expected to consume the topic in the previous snapshot
	partitions  []partitionHistory
	shared      map[int32]*sharedHistory // by partition; only for share groups
	// checkpoints has entries only for partitions with infrequent commits.
	checkpoints map[int32][]point
}

// partitionHistory takes more memory than anything else. Without pointers, the garbage collector need not read it.
type partitionHistory struct {
	commits    [windowSlots]int64 // by slot; -1 if unknown
	lastCommit int64              // last known offset, noCommit or unknownCommit
	start      cluster.Offset     // of the log in the previous snapshot
	// counted is the offset up to which deleted messages have been counted.
	counted cluster.Offset
	// changed is the Unix time since which lastCommit is taken to be the same.
	changed int64
	usual   usualRate
}

// sharedHistory contains the progress of a share group. Its members process messages in any order,
// so the start offset may stay the same while they work. Therefore the position also advances by
// each decrease of the lag.
type sharedHistory struct {
	start, position, lag int64              // in the previous snapshot
	lags                 [windowSlots]int64 // by slot, together with partitionHistory.commits
}

// recordShared adds the start offset and lag of a share group and reports whether its position
// changed.
func (t *topicHistory) recordShared(id int32, slot int, startOffset cluster.Offset, lag int64) (changed bool) {
	p := t.partition(id)
	if !startOffset.Known() || lag < 0 {
		p.commits[slot] = -1
		return false
	}
	start := startOffset.Int()
	if t.shared == nil {
		t.shared = map[int32]*sharedHistory{}
	}
	if t.shared[id] == nil {
		t.shared[id] = &sharedHistory{start: start, position: start, lag: lag}
	}
	s := t.shared[id]
	position := max(start, s.position+max(s.lag-lag, 0))
	if start < s.start {
		position = start // the offsets were reset
	}
	changed = position != s.position
	s.start = start
	s.position = position
	s.lag = lag
	p.commits[slot] = position
	s.lags[slot] = lag
	return changed
}

const (
	noCommit      = -1
	unknownCommit = -2 // there is a commit, but it could not be read
)

func (g *groupHistory) clearSlot(slot int) {
	// A poll may miss the group. The slot must not keep the members of a whole window ago.
	g.members[slot] = g.members[(slot+windowSlots-1)%windowSlots]
	for _, t := range g.topics {
		for i := range t.partitions {
			t.partitions[i].commits[slot] = -1
		}
	}
}

// topic returns the history for a topic. If the topic was recreated, only the last commits
// are kept, because Kafka keeps them too.
func (g *groupHistory) topic(topic *cluster.Topic) *topicHistory {
	t := g.topics[topic.Name]
	if t == nil {
		t = &topicHistory{partitions: make([]partitionHistory, 0, len(topic.Partitions))}
		g.topics[topic.Name] = t
	} else if same, _ := t.topic.Same(topic); !same {
		t.wasExpected = false
		t.shared = nil
		t.checkpoints = nil
		for i := range t.partitions {
			t.partitions[i] = partitionHistory{commits: noOffsets, lastCommit: t.partitions[i].lastCommit}
		}
	}
	t.topic = cluster.Topic{ID: topic.ID, Created: topic.Created}
	return t
}

// hasAdvanced reports whether a committed offset is higher than the last one that was recorded.
func (g *groupHistory) hasAdvanced(offsets cluster.GroupOffsets) bool {
	t := g.topics[offsets.Topic]
	return t != nil && slices.ContainsFunc(offsets.Commits, func(c cluster.Commit) bool {
		isRecorded := c.Partition >= 0 && int(c.Partition) < len(t.partitions)
		return isRecorded && cluster.OffsetAt(t.partitions[c.Partition].lastCommit).Before(c.Offset)
	})
}

// dropMissingPartitions removes the commits of partitions that do not exist. Kafka keeps the
// commits of a topic that was deleted and created again with fewer partitions.
func dropMissingPartitions(topics []cluster.GroupOffsets, metadata *cluster.TopicMetadata) {
	for i := range topics {
		t := metadata.Topic(topics[i].Topic)
		if t != nil && !t.Unreadable {
			topics[i].Commits = slices.DeleteFunc(topics[i].Commits, func(c cluster.Commit) bool { return t.Partition(c.Partition) == nil })
		}
	}
}

func findTopic(topics []cluster.GroupOffsets, name string) (index int, found bool) {
	return slices.BinarySearchFunc(topics, name, func(t cluster.GroupOffsets, name string) int { return strings.Compare(t.Topic, name) })
}

// maxExtraPartitions limits how far partition IDs may exceed the number of partitions, so
// that an invalid ID cannot exhaust the memory.
const maxExtraPartitions = 1000

func isTracked(t *cluster.Topic, partition int32) bool {
	return partition >= 0 && int(partition) < len(t.Partitions)+maxExtraPartitions
}

// partition returns the history of a partition, for which isTracked must be true.
func (t *topicHistory) partition(id int32) *partitionHistory {
	for len(t.partitions) <= int(id) {
		t.partitions = append(t.partitions, partitionHistory{commits: noOffsets, lastCommit: noCommit})
	}
	return &t.partitions[id]
}

func (p *partitionHistory) sinceCommit(now time.Time) time.Duration {
	return time.Duration(now.Unix()-p.changed) * time.Second
}

func (p *partitionHistory) record(slot int, commit cluster.Offset) (changed bool) {
	if !commit.Known() {
		if p.lastCommit == noCommit {
			p.lastCommit = unknownCommit
		}
		return false
	}
	changed = p.lastCommit != commit.Int() && p.lastCommit != unknownCommit
	p.lastCommit = commit.Int()
	p.commits[slot] = commit.Int()
	return changed
}

// countDeleted returns how many unconsumed messages were deleted since the previous call. It
// returns 0 if the group was not expected to consume them at that time.
//
// Kafka Streams deletes what it has consumed, perhaps between the requests for its commits and for the start
// of the log. So commits are compared with the start that was read before them.
func (p *partitionHistory) countDeleted(committed int64, start cluster.Offset, wasExpected bool) (n int) {
	before := p.start
	p.start = start
	if !before.Known() {
		return 0
	}
	if wasExpected && p.counted.Known() {
		n = int(max(before.Int()-max(committed, p.counted.Int()), 0))
	}
	p.counted = before
	return n
}

// takeoverGracePeriod is how long a new coordinator may return old or incomplete offsets.
// From Kafka 4.0 on, it returns only what is below the high watermark of its log, which a
// new leader learns with a delay.
const takeoverGracePeriod = 10 * time.Second

// discardStaleOffsets marks offsets as unknown if a new coordinator does not return them or
// returns older ones than its predecessor.
func (g *groupHistory) discardStaleOffsets(group *cluster.Group, now time.Time) {
	if g.known && g.coordinator != group.Coordinator {
		g.coordinatorChanged = now
	}
	g.coordinator = group.Coordinator
	if group.OffsetsUnknown || g.coordinatorChanged.IsZero() || now.Sub(g.coordinatorChanged) >= takeoverGracePeriod {
		return
	}
	for topic, t := range g.topics {
		i, found := findTopic(group.Topics, topic)
		if !found {
			group.Topics = slices.Insert(group.Topics, i, cluster.GroupOffsets{Topic: topic})
		}
		t.discardStaleOffsets(&group.Topics[i])
	}
}

func (t *topicHistory) discardStaleOffsets(offsets *cluster.GroupOffsets) {
	for id := range t.partitions {
		last := t.partitions[id].lastCommit
		if last < 0 {
			continue
		}
		i, found := findCommit(offsets.Commits, int32(id))
		switch {
		case !found:
			offsets.Commits = slices.Insert(offsets.Commits, i, cluster.Commit{Partition: int32(id), Offset: cluster.UnknownOffset})
		case offsets.Commits[i].Offset.Known() && offsets.Commits[i].Offset.Int() < last:
			offsets.Commits[i].Offset = cluster.UnknownOffset
		}
	}
}

// findCommit returns the index of the commit of a partition, or where it belongs.
func findCommit(commits []cluster.Commit, partition int32) (index int, found bool) {
	return slices.BinarySearchFunc(commits, partition, func(c cluster.Commit, id int32) int { return cmp.Compare(c.Partition, id) })
}

// shareLag returns the lag of a share group, or -1 if it is unknown. Kafka may count messages that
// are already deleted.
func shareLag(g *cluster.GroupOffsets, p *cluster.Partition) int64 {
	lag, lagKnown := g.ShareLags[p.ID]
	size, sizeKnown := cluster.Lag(p.End, p.Start)
	if !lagKnown || !sizeKnown {
		return -1
	}
	return min(lag, size)
}
