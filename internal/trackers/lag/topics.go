package lag

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// consumption is which topics a group consumes. What evenkeel has seen it consume, it is expected to consume, as long as
// the topic is monitored and the group has offsets there or subscribes to it.
type consumption struct {
	// Consumed contains the sorted topics that the group was seen to consume. KnowsTopics is true if evenkeel has seen
	// the partitions of members, or commits without members, so that it would know of others.
	Consumed    []string `json:"consumed,omitempty"`
	KnowsTopics bool     `json:"knows_topics,omitempty"`
	// UnreadSince contains, for each topic in Consumed that the members have stopped consuming, when they stopped.
	UnreadSince map[string]time.Time `json:"unread_since,omitempty"`
	// Arrived contains when messages began to wait in a partition without a commit, by topic.
	Arrived map[string]map[int32]time.Time `json:"arrived,omitempty"`
}

// observe sets which topics of the group count.
func (c *consumption) observe(g *group) {
	for i := range g.topics {
		g.topics[i].wasLeftover = c.isLeftover(g, &g.topics[i])
	}
	c.observeAssignment(g)
	c.observeManualAssignment(g)
	for i := range g.topics {
		t := &g.topics[i]
		if t.hasChanged {
			c.setConsumed(t.Name)
		}
		c.observeArrivals(g, t)
		c.classify(g, t)
		c.saveCommitted(g, t)
	}
	c.forgetTopics(g)
}

// saveCommitted lets the next process notice a commit that it has missed. Otherwise it would go on counting the age of
// messages in topics that the group has left.
func (c *consumption) saveCommitted(g *group, t *topic) {
	if c.KnowsTopics || !g.memory.MembersSeen.IsZero() || len(g.Topics) < 2 {
		t.logs.Committed = 0
		return
	}
	if sum, known := t.offsets.CommittedSum(); known && !g.OffsetsUnknown && !t.Unreadable {
		t.logs.Committed = sum
	}
}

// hasNeverConsumed reports whether evenkeel knows the topics of a group, and has not seen it consume this one.
func (c *consumption) hasNeverConsumed(g *group, t *topic) bool {
	return c.KnowsTopics && g.members <= g.Members && !c.hasConsumed(t.Name)
}

func (c *consumption) isLeftover(g *group, t *topic) bool {
	mustCount := g.isDeclared() && len(t.offsets.Commits) > 0
	return c.hasNeverConsumed(g, t) && !mustCount && len(c.Arrived[t.Name]) == 0
}

func (c *consumption) classify(g *group, t *topic) {
	unreadSince := c.UnreadSince[t.Name]
	if c.hasNeverConsumed(g, t) {
		unreadSince = g.memory.Known
	}
	t.isLeftover = c.isLeftover(g, t)
	t.isUnread = !unreadSince.IsZero()
	t.expectsCommits = c.expectsCommits(g, t)
	if t.isLeftover {
		g.AbandonedTopics = append(g.AbandonedTopics, t.Name)
		return
	}
	g.hasRewound = g.hasRewound || t.hasRewound
	if t.hasLag && t.isUnread && unreadSince.Before(g.now) {
		g.UnreadTopics = append(g.UnreadTopics, cluster.UnreadTopic{Topic: t.Name, Since: unreadSince})
	}
	if !t.expectsCommits && g.longestUncommitted(t) > g.MaxLag+t.retryDelay {
		g.UncommittedTopics = append(g.UncommittedTopics, t.Name)
	}
}

// isMemberTopic reports whether members of a group subscribe to a topic or have partitions of it.
func isMemberTopic(g *cluster.Group, topic string) bool {
	_, subscribes := slices.BinarySearch(g.Subscribed, topic)
	return subscribes || g.Assigned[topic] != nil
}

// observeAssignment updates which topics the group has consumed, and which of them no member reads any more.
func (c *consumption) observeAssignment(g *group) {
	// The topics of old consumers are less certain.
	if g.Assigned == nil || g.members != g.Members {
		return
	}
	// Members without partitions say nothing about what the group should consume: a topic may be misspelled.
	c.KnowsTopics = c.KnowsTopics || len(g.Assigned) > 0
	for _, offsets := range g.Topics {
		switch topic := offsets.Topic; {
		case len(offsets.Commits) == 0:
		case isMemberTopic(g.Group, topic):
			c.setConsumed(topic)
		case c.hasConsumed(topic) && c.UnreadSince[topic].IsZero():
			c.UnreadSince = put(c.UnreadSince, topic, g.now)
		}
	}
}

// observeManualAssignment learns the topics of a group that has no members, such as a Flink job, from its commits.
func (c *consumption) observeManualAssignment(g *group) {
	m := g.memory
	if !m.MembersSeen.IsZero() || g.members != 0 || !slices.ContainsFunc(g.topics, func(t topic) bool { return t.hasAdvanced }) {
		return
	}
	// In a group that once had members, a single change may be an offset reset.
	c.KnowsTopics = c.KnowsTopics || g.Protocol == "" || m.Dormant || !m.CommitsChanged.IsZero()
	// A group that had no lag at first sight and then began to lag has been consuming all of its topics.
	hasFallenBehind := m.CommitsChanged.IsZero() && m.isLagging() && m.Oldest.After(m.Known)
	for _, offsets := range g.Topics {
		lag, known := offsets.LagSum(g.metadata.Topic(offsets.Topic))
		hasNoLag := known && lag == 0
		if hasFallenBehind || hasNoLag {
			c.setConsumed(offsets.Topic)
		}
	}
}

func (c *consumption) hasConsumed(topic string) bool {
	_, found := slices.BinarySearch(c.Consumed, topic)
	return found
}

// setConsumed records that the group consumes a topic now.
func (c *consumption) setConsumed(topic string) {
	delete(c.UnreadSince, topic)
	if i, found := slices.BinarySearch(c.Consumed, topic); !found {
		c.Consumed = slices.Insert(c.Consumed, i, topic)
	}
}

// forgetTopics forgets the topics in which the group has no offsets any more.
func (c *consumption) forgetTopics(g *group) {
	// Kafka deletes the offsets with their topic. Members that still subscribe to it must commit once it is back.
	c.Consumed = slices.DeleteFunc(c.Consumed, func(topic string) bool {
		return g.isGone(topic) && !isMemberTopic(g.Group, topic) && !g.State.IsRebalancing()
	})
	maps.DeleteFunc(c.UnreadSince, func(topic string, _ time.Time) bool { return g.isGone(topic) })
	maps.DeleteFunc(c.Arrived, func(topic string, _ map[int32]time.Time) bool { return g.isGone(topic) })
}

// addUncommitted sets the Uncommitted partitions of the group. Empty partitions do not count, because consumers may
// commit only after the first message.
func (g *group) addUncommitted() {
	for name, assigned := range g.lastAssigned() {
		topic := g.metadata.Topic(name)
		if g.OffsetsUnknown || !topic.IsMonitored() {
			continue
		}
		var commits []cluster.Commit
		if i, found := findTopic(g.Topics, name); found {
			commits = g.Topics[i].Commits
		}
		var uncommitted []int32
		for _, id := range assigned {
			if isUncommitted(topic.Partition(id), commits) {
				uncommitted = append(uncommitted, id)
			}
		}
		if len(uncommitted) > 0 {
			slices.Sort(uncommitted)
			// The members of a share group share partitions.
			addTopic(g.Group, name).Uncommitted = slices.Compact(uncommitted)
		}
	}
}

// lastAssigned returns the partitions of the members. While they have none, it returns those that were waiting for a
// first commit, so that neither a rebalance nor a crash resolves the alert.
func (g *group) lastAssigned() map[string][]int32 {
	remembers := g.State.IsRebalancing() || g.isDeclared()
	if g.Assigned != nil || !remembers {
		return g.Assigned
	}
	assigned := map[string][]int32{}
	for topic, partitions := range g.memory.Arrived {
		assigned[topic] = slices.Collect(maps.Keys(partitions))
	}
	return assigned
}

// expectsCommits reports whether a partition without a commit counts as lagging. It does not if the application may
// store the offsets of this topic elsewhere.
func (c *consumption) expectsCommits(g *group, t *topic) bool {
	hasCommits := func(o cluster.GroupOffsets) bool { return len(o.Commits) > 0 }
	if g.Strict || hasCommits(*t.offsets) || c.hasConsumed(t.Name) {
		return true
	}
	return g.isDeclared() && slices.ContainsFunc(g.Topics, hasCommits)
}

// isUncommitted reports whether a partition may contain messages, and has no commit.
func isUncommitted(p *cluster.Partition, commits []cluster.Commit) bool {
	if p == nil {
		return false
	}
	_, hasCommit := cluster.FindCommit(commits, p.ID)
	isEmpty := p.End.Known() && p.End == p.Start
	return !hasCommit && !isEmpty
}

// observeArrivals records when messages began to wait in the partitions of a topic that have no commit. Older messages
// do not count, because a consumer may start at the end of a log.
func (c *consumption) observeArrivals(g *group, t *topic) {
	if g.OffsetsUnknown {
		return
	}
	for _, id := range t.offsets.Uncommitted {
		if !isTracked(t.Topic, id) || !c.Arrived[t.Name][id].IsZero() {
			continue
		}
		ends := &g.logs.topics[t.Name].partitions[id].ends
		if before := ends[g.previousSlot()]; before >= 0 && ends[g.slot] > before {
			c.Arrived = put(c.Arrived, t.Name, put(c.Arrived[t.Name], id, g.now))
		}
	}
	maps.DeleteFunc(c.Arrived[t.Name], func(id int32, _ time.Time) bool { return !isUncommitted(t.Partition(id), t.offsets.Commits) })
	if len(c.Arrived[t.Name]) == 0 {
		delete(c.Arrived, t.Name)
	}
}

// longestUncommitted returns how long messages have waited in the partitions of a topic that have no commit.
func (g *group) longestUncommitted(t *topic) (longest time.Duration) {
	for _, arrived := range g.memory.Arrived[t.Name] {
		longest = max(longest, g.now.Sub(arrived))
	}
	return longest
}
