package commits

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/frameworks"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/timeline"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/lists"
)

// Memory is what the state file contains of the commits of a group.
type Memory struct {
	Activity
	Consumption
}

// Recorder records the groups of one snapshot.
type Recorder struct {
	Clock    *window.Clock
	Logs     *timeline.Logs
	Metadata *cluster.TopicMetadata
	Groups   *cluster.Groups
	// HadPartitions contains the number of partitions of each topic in the previous snapshot.
	HadPartitions map[string]int

	// The groups take turns in using these buffers.
	group  Group
	points [window.Slots]window.Point
}

// Record adds the commits of a group to its history and its memory. savedSum returns the last [Topic.SavedSum].
func (r *Recorder) Record(found *cluster.Group, h *History, m *Memory, e Earlier, savedSum func(topic string) int64) *Group {
	r.group = Group{
		Group: found, Clock: r.Clock, Metadata: r.Metadata, Known: e.Known, Seen: e.Seen, Activity: m.Activity,
		Old: FindOldGroup(r.Groups, found.Name), Tracked: r.group.Tracked[:0], partitions: r.group.partitions[:0], points: &r.points,
	}
	g := &r.group
	// Only members that join through Kafka give a group its protocol.
	h.hasJoinedKafka = h.hasJoinedKafka || g.Protocol != ""
	g.AllMembers = h.countMembers(g, r.Groups)
	h.discardStaleOffsets(found, g.Now)
	DropMissingPartitions(g.Topics, g.Metadata)
	m.addUncommitted(g)
	r.recordCommits(g, h, savedSum)
	m.Consumption.observe(g, e)
	m.Activity.observe(g)
	g.Activity = m.Activity
	return g
}

// recordCommits adds the commits of a snapshot, and sets the topics and partitions of the group.
func (r *Recorder) recordCommits(g *Group, h *History, savedSum func(topic string) int64) {
	for i := range g.Topics {
		offsets := &g.Topics[i]
		metadata := g.Metadata.Topic(offsets.Topic)
		if !metadata.IsMonitored() {
			continue
		}
		t := Topic{Topic: metadata, Index: len(g.Tracked), Offsets: offsets, HasAppeared: h.topics[metadata.Name] == nil}
		t.SavedSum = savedSum(t.Name)
		t.history = h.topic(metadata)
		// A delay that outlasts the retention loses messages, so it is no excuse.
		delay := frameworks.RetryDelay(t.Name)
		if !g.Strict && delay < cmp.Or(t.Settings.MaxAge(), cluster.Forever) {
			t.RetryDelay = delay
		}
		t.logs = r.Logs.Partitions(metadata)
		hadPartitions := r.HadPartitions[t.Name]
		first := len(g.partitions)
		for j := range offsets.Commits {
			c := &offsets.Commits[j]
			if p := t.Partition(c.Partition); p != nil && timeline.IsTracked(metadata, p.ID) {
				g.partitions = append(g.partitions, Partition{Partition: p, Index: len(g.partitions), Commit: c, Log: &t.logs[p.ID]})
				t.history.grow(p.ID)
			}
			if !t.HasLag {
				lag, _ := offsets.Lag(*c, metadata)
				t.HasLag = lag > 0
			}
		}
		t.Tracked = g.partitions[first:]
		for j := range t.Tracked {
			h.recordCommit(g, &t, &t.Tracked[j], hadPartitions)
		}
		// The first poll of a process has no earlier commits but the saved sum.
		if !h.known && t.hasPassedSavedSum() {
			t.hasAdvanced = true
			t.hasChanged = true
			g.HasChanged = true
		}
		g.Tracked = append(g.Tracked, t)
	}
	h.known = h.known || !g.OffsetsUnknown
	for name, t := range h.topics {
		if g.IsGone(name) {
			delete(h.topics, name)
			h.freeIndexes = append(h.freeIndexes, t.index)
		}
	}
}

func (t *Topic) hasPassedSavedSum() bool {
	sum, known := t.Offsets.CommittedSum()
	return known && t.SavedSum > 0 && sum > t.SavedSum
}

func (h *History) recordCommit(g *Group, t *Topic, p *Partition, hadPartitions int) {
	history := &t.history.partitions[p.ID]
	p.Before = history.lastCommit
	p.Gap = history.sinceCommit(g.Now)
	p.WasReadInSlot = history.commits[g.Slot] >= 0
	hasChanged := history.record(g.Slot, p.Commit.Offset)
	if t.Offsets.ShareLags != nil {
		hasChanged = t.history.recordShared(p.Partition, g.Slot, p.Commit.Offset, shareLag(t.Offsets, p.Partition)) || hasChanged
	}
	// A commit that appears along with its partition may be an old one, from before the topic was recreated or hidden.
	wasVisible := p.Before != NoCommit || int(p.ID) < hadPartitions
	p.HasChanged = hasChanged && h.known && wasVisible
	p.IsReadable = p.Commit.Offset.Known() && p.Start.Known() && p.End.Known() && history.commits[g.Slot] >= 0
	t.hasAdvanced = t.hasAdvanced || cluster.OffsetAt(p.Before).Before(p.Commit.Offset)
	if p.HasChanged {
		t.hasChanged = true
		g.HasChanged = true
		t.hasRewound = t.hasRewound || history.lastCommit < p.Before
		history.changed = g.Now.Unix()
	} else if history.changed == 0 {
		history.changed = cmp.Or(g.Activity.CommitsChanged, g.Known).Unix()
	}
	p.Commits = &history.commits
	p.LastCommit = history.lastCommit
	p.SinceCommit = history.sinceCommit(g.Now)
	if p.IsReadable {
		p.OldestUnread = h.OldestUnread(t.Offsets, p.Commit.Offset, p.Partition)
	}
}

// DropMissingPartitions removes the commits of partitions that do not exist. Kafka keeps the
// commits of a topic that was deleted and created again with fewer partitions.
func DropMissingPartitions(topics []cluster.GroupOffsets, metadata *cluster.TopicMetadata) {
	for i := range topics {
		t := metadata.Topic(topics[i].Topic)
		if t != nil && !t.Unreadable {
			topics[i].Commits = slices.DeleteFunc(topics[i].Commits, func(c cluster.Commit) bool { return t.Partition(c.Partition) == nil })
		}
	}
}

// countMembers returns the number of members of a group, including old consumers, which register in ZooKeeper.
func (h *History) countMembers(g *Group, all *cluster.Groups) int {
	if g.InZooKeeper {
		return g.Members
	}
	old := 0
	if g.Old != nil {
		old = g.Old.Members
	}
	isOldUnknown := all.OldUnknown || old == cluster.UnknownMembers
	mayHaveOnlyOld := g.Members == 0 && !h.hasJoinedKafka
	switch {
	case g.Members == cluster.UnknownMembers, mayHaveOnlyOld && isOldUnknown:
		return cluster.UnknownMembers
	case isOldUnknown:
		return g.Members
	default:
		return g.Members + old
	}
}

// FindOldGroup returns the registration of a group in ZooKeeper, or nil.
func FindOldGroup(all *cluster.Groups, name string) *cluster.OldGroup {
	return lists.FindSorted(all.Old, func(o *cluster.OldGroup) int { return strings.Compare(name, o.Name) })
}
