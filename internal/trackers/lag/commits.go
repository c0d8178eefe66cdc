package lag

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/frameworks"
)

// history is what this process has observed of a group. The commits stage owns it, except where a comment names another.
type history struct {
	topics map[string]*topicHistory
	// known is true if the offsets of the group have been read before.
	known            bool
	hasGeneratedName bool
	hasJoinedKafka   bool
	coordinator      int32
	// coordinatorChanged is zero if the coordinator never changed.
	coordinatorChanged time.Time

	// These belong to the status stage. Members is for a group that does not consume topics, and has one number per
	// slot. Lost contains by topic how many messages were deleted before the group consumed them.
	members    [windowSlots]int
	rebalances rebalances
	rateChange rateChange
	throughput throughput
	lost       map[string]int
	// awaitsTurn contains when the member of a partition last committed a backlog in another one. It also belongs to the
	// status stage, and is not kept by member, so that it outlasts a rebalance.
	awaitsTurn map[cluster.PartitionName]time.Duration
}

type topicHistory struct {
	// identity has only ID and Created.
	identity   cluster.Topic
	partitions []partitionHistory
	// shared is only set for share groups.
	shared map[int32]*sharedHistory

	// These belong to the status stage. Only partitions with infrequent commits have checkpoints.
	checkpoints map[int32][]point
	standstills map[int32]standstill
	isExpected  bool

	// isParked is set by park.
	isParked bool
}

// partitionHistory takes more memory than anything else. Without pointers, the garbage collector need not read it.
type partitionHistory struct {
	// commits contains an offset for each slot, or -1 if it is unknown.
	commits [windowSlots]int64
	// lastCommit is the last known offset, noCommit or unknownCommit. It is taken to be the same since the Unix time changed.
	lastCommit int64
	changed    int64

	// The age stage owns waiting, and the status stage the rest.
	waiting waiting
	deleted deleted
	usual   usualRate
}

// recordCommits adds the commits of a snapshot, and sets the topics and partitions of the group.
func (h *history) recordCommits(g *group) {
	g.partitions = g.partitions[:0]
	for i := range g.Topics {
		offsets := &g.Topics[i]
		metadata := g.metadata.Topic(offsets.Topic)
		if !metadata.IsMonitored() {
			continue
		}
		t := topic{Topic: metadata, offsets: offsets, logs: g.memory.Logs[metadata.Name], hasAppeared: h.topics[metadata.Name] == nil}
		t.history = h.topic(metadata)
		// A delay that outlasts the retention loses messages, so it is no excuse.
		delay := frameworks.RetryDelay(t.Name)
		if !g.Strict && delay < cmp.Or(t.Settings.MaxAge(), cluster.Forever) {
			t.retryDelay = delay
		}
		logs := g.logs.add(metadata).partitions
		first := len(g.partitions)
		for j := range offsets.Commits {
			c := &offsets.Commits[j]
			if p := t.Partition(c.Partition); p != nil && isTracked(metadata, p.ID) {
				g.partitions = append(g.partitions, partition{Partition: p, commit: c, log: &logs[p.ID]})
				t.history.grow(p.ID)
			}
			if !t.hasLag {
				lag, _ := offsets.Lag(*c, metadata)
				t.hasLag = lag > 0
			}
		}
		t.partitions = g.partitions[first:]
		for j := range t.partitions {
			h.recordCommit(g, &t, &t.partitions[j])
		}
		// The first poll of a process has no earlier commits but the saved sum.
		if !h.known && t.hasPassedSavedSum() {
			t.hasAdvanced = true
			t.hasChanged = true
			g.hasChanged = true
		}
		g.topics = append(g.topics, t)
	}
	h.known = h.known || !g.OffsetsUnknown
	maps.DeleteFunc(h.topics, func(topic string, _ *topicHistory) bool { return g.isGone(topic) })
}

func (t *topic) hasPassedSavedSum() bool {
	sum, known := t.offsets.CommittedSum()
	return known && t.logs.Committed > 0 && sum > t.logs.Committed
}

func (h *history) recordCommit(g *group, t *topic, p *partition) {
	p.history = &t.history.partitions[p.ID]
	p.before = p.history.lastCommit
	p.gap = p.history.sinceCommit(g.now)
	p.wasReadInSlot = p.history.commits[g.slot] >= 0
	hasChanged := p.history.record(g.slot, p.commit.Offset)
	if t.offsets.ShareLags != nil {
		hasChanged = t.history.recordShared(p.Partition, g.slot, p.commit.Offset, shareLag(t.offsets, p.Partition)) || hasChanged
	}
	// A commit that appears along with its partition may be an old one, from before the topic was recreated or hidden.
	wasVisible := p.before != noCommit || int(p.ID) < g.hadPartitions[t.Name]
	p.hasChanged = hasChanged && h.known && wasVisible
	p.isReadable = p.commit.Offset.Known() && p.Start.Known() && p.End.Known() && p.history.commits[g.slot] >= 0
	t.hasAdvanced = t.hasAdvanced || cluster.OffsetAt(p.before).Before(p.commit.Offset)
	if p.hasChanged {
		t.hasChanged = true
		g.hasChanged = true
		t.hasRewound = t.hasRewound || p.history.lastCommit < p.before
		p.history.changed = g.now.Unix()
	} else if p.history.changed == 0 {
		p.history.changed = cmp.Or(g.memory.CommitsChanged, g.memory.Known).Unix()
	}
}

const (
	noCommit      = -1
	unknownCommit = -2 // there is a commit, but it could not be read
)

func (h *history) clearSlot(slot int) {
	// A poll may miss the group. The slot must not keep the members of a whole window ago.
	h.members[slot] = h.members[slotBefore(slot)]
	for _, t := range h.topics {
		for i := range t.partitions {
			t.partitions[i].commits[slot] = -1
		}
	}
}

// topic returns the history for a topic. If the topic was recreated, only the last commits
// are kept, because Kafka keeps them too.
func (h *history) topic(topic *cluster.Topic) *topicHistory {
	t := h.topics[topic.Name]
	if t == nil {
		t = &topicHistory{partitions: make([]partitionHistory, 0, len(topic.Partitions))}
		h.topics = put(h.topics, topic.Name, t)
	} else if !isSame(&t.identity, topic) {
		*t = topicHistory{partitions: t.partitions}
		for i := range t.partitions {
			t.partitions[i] = partitionHistory{commits: noOffsets, lastCommit: t.partitions[i].lastCommit}
		}
	}
	t.identity = cluster.Topic{ID: topic.ID, Created: topic.Created}
	return t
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

// addTopic returns the offsets of a group in a topic, after adding the topic if it is missing.
func addTopic(g *cluster.Group, name string) *cluster.GroupOffsets {
	i, found := findTopic(g.Topics, name)
	if !found {
		g.Topics = slices.Insert(g.Topics, i, cluster.GroupOffsets{Topic: name})
	}
	return &g.Topics[i]
}

// grow adds the partitions up to an ID, for which isTracked must be true.
func (t *topicHistory) grow(id int32) {
	for len(t.partitions) <= int(id) {
		t.partitions = append(t.partitions, partitionHistory{commits: noOffsets, lastCommit: noCommit})
	}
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

// takeoverGracePeriod is how long a new coordinator may return old or incomplete offsets.
// From Kafka 4.0 on, it returns only what is below the high watermark of its log, which a
// new leader learns with a delay.
const takeoverGracePeriod = 10 * time.Second

// discardStaleOffsets marks offsets as unknown if a new coordinator does not return them or
// returns older ones than its predecessor.
func (h *history) discardStaleOffsets(group *cluster.Group, now time.Time) {
	if h.known && h.coordinator != group.Coordinator {
		h.coordinatorChanged = now
	}
	h.coordinator = group.Coordinator
	if group.OffsetsUnknown || h.coordinatorChanged.IsZero() || now.Sub(h.coordinatorChanged) >= takeoverGracePeriod {
		return
	}
	for topic, t := range h.topics {
		t.discardStaleOffsets(addTopic(group, topic))
	}
}

func (t *topicHistory) discardStaleOffsets(offsets *cluster.GroupOffsets) {
	for id := range t.partitions {
		last := t.partitions[id].lastCommit
		if last < 0 {
			continue
		}
		i, found := cluster.FindCommit(offsets.Commits, int32(id))
		switch {
		case !found:
			offsets.Commits = slices.Insert(offsets.Commits, i, cluster.Commit{Partition: int32(id), Offset: cluster.UnknownOffset})
		case offsets.Commits[i].Offset.Known() && offsets.Commits[i].Offset.Int() < last:
			offsets.Commits[i].Offset = cluster.UnknownOffset
		}
	}
}

// activity is when a group had members or new commits. Times are zero if evenkeel has not seen that.
type activity struct {
	// Expected is true if the group was ever seen with either.
	Expected       bool      `json:"expected,omitempty"`
	MembersSeen    time.Time `json:"members,omitzero"`
	CommitsChanged time.Time `json:"committed,omitzero"`
	// Host is where the last members ran, if that was one host.
	Host string `json:"host,omitempty"`
	// ActiveSince is when the group last started after a pause.
	ActiveSince time.Time `json:"active_since,omitzero"`
}

func (a *activity) observe(g *group) {
	if !g.isActive() {
		return
	}
	if seen := g.memory.Seen; !seen.IsZero() && seen.Sub(a.lastActive()) > handoverTime {
		a.ActiveSince = g.now
	}
	a.Expected = true
	if g.members > 0 {
		a.MembersSeen = g.now
		a.Host = commonHost(g.Clients)
	}
	if g.hasChanged {
		a.CommitsChanged = g.now
	}
}

func (g *group) isActive() bool { return g.members > 0 || g.hasChanged }

func (a *activity) lastActive() time.Time {
	if a.CommitsChanged.After(a.MembersSeen) {
		return a.CommitsChanged
	}
	return a.MembersSeen
}
