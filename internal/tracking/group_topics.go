package tracking

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// What evenkeel has seen a group consume, the group is expected to consume, as long as the topic is monitored and the
// group has offsets there or subscribes to it.

// isMemberTopic reports whether members of a group subscribe to a topic or have partitions of it.
func isMemberTopic(g *cluster.Group, topic string) bool {
	_, subscribes := slices.BinarySearch(g.Subscribed, topic)
	return subscribes || g.Assigned[topic] != nil
}

// observeAssignment updates which topics the group has consumed, and which of them no member reads any more.
func (e *groupEvaluator) observeAssignment() {
	g := e.group
	m := e.memory
	// The topics of old consumers are less certain.
	if g.Assigned == nil || e.members != g.Members {
		return
	}
	// Members without partitions say nothing about what the group should consume: a topic may be misspelled.
	m.KnowsTopics = m.KnowsTopics || len(g.Assigned) > 0
	for _, offsets := range g.Topics {
		switch topic := offsets.Topic; {
		case len(offsets.Commits) == 0:
		case isMemberTopic(g, topic):
			m.setConsumed(topic)
		case m.hasConsumed(topic) && m.UnreadSince[topic].IsZero():
			if m.UnreadSince == nil {
				m.UnreadSince = map[string]time.Time{}
			}
			m.UnreadSince[topic] = e.now
		}
	}
}

// observeManualAssignment learns the topics of a group that has no members, such as a Flink job, from its commits. It
// must be called before they are recorded.
func (e *groupEvaluator) observeManualAssignment() {
	g := e.group
	m := e.memory
	if !m.MembersSeen.IsZero() || e.members != 0 || !slices.ContainsFunc(g.Topics, e.history.hasAdvanced) {
		return
	}
	// In a group that once had members, a single change may be an offset reset.
	m.KnowsTopics = m.KnowsTopics || g.Protocol == "" || m.Dormant || !m.CommitsChanged.IsZero()
	// A group that had no lag at first sight and then became late has been consuming all of its topics.
	hasFallenBehind := m.CommitsChanged.IsZero() && !m.LateSince.IsZero() && m.Oldest.After(m.Known)
	for _, offsets := range g.Topics {
		if hasFallenBehind || e.history.hasAdvanced(offsets) || hasNoLag(&offsets, e.metadata.Topic(offsets.Topic)) {
			m.setConsumed(offsets.Topic)
		}
	}
}

func hasNoLag(offsets *cluster.GroupOffsets, topic *cluster.Topic) bool {
	lag, known := offsets.LagSum(topic)
	return known && lag == 0
}

// isLeftover reports whether the group was only ever seen to consume other topics than this one.
func (e *groupEvaluator) isLeftover(topic string) bool {
	return e.memory.KnowsTopics && e.members <= e.group.Members && !e.memory.hasConsumed(topic)
}

// unreadSince returns since when the group has gone on without a topic, or zero if it has not.
func (e *groupEvaluator) unreadSince(topic string) time.Time {
	if e.isLeftover(topic) {
		return e.memory.Known
	}
	return e.memory.UnreadSince[topic]
}

func (m *GroupMemory) hasConsumed(topic string) bool {
	_, found := slices.BinarySearch(m.Consumed, topic)
	return found
}

// setConsumed records that the group consumes a topic now.
func (m *GroupMemory) setConsumed(topic string) {
	delete(m.UnreadSince, topic)
	if i, found := slices.BinarySearch(m.Consumed, topic); !found {
		m.Consumed = slices.Insert(m.Consumed, i, topic)
	}
}

// forgetTopics forgets the topics in which the group has no offsets any more.
func (e *groupEvaluator) forgetTopics() {
	m := e.memory
	hasOffsets := func(name string) bool {
		_, found := findTopic(e.group.Topics, name)
		return found
	}
	isGone := func(name string) bool {
		// Hidden offsets return when the topic is created again.
		mayBeHidden := e.group.OmitsDeletedTopics && e.metadata.Topic(name) == nil
		return !hasOffsets(name) && !mayBeHidden
	}
	maps.DeleteFunc(e.history.topics, func(topic string, _ *topicHistory) bool { return isGone(topic) })
	maps.DeleteFunc(e.history.lost, func(topic string, _ int) bool { return !hasOffsets(topic) })
	// Kafka deletes the offsets with their topic. Members that still subscribe to it must commit once it is back.
	m.Consumed = slices.DeleteFunc(m.Consumed, func(topic string) bool {
		return isGone(topic) && !isMemberTopic(e.group, topic) && !e.group.State.IsRebalancing()
	})
	maps.DeleteFunc(m.UnreadSince, func(topic string, _ time.Time) bool { return isGone(topic) })
	maps.DeleteFunc(m.Logs, func(topic string, _ GroupLogs) bool { return isGone(topic) })
	maps.DeleteFunc(m.Arrived, func(topic string, _ map[int32]time.Time) bool { return isGone(topic) })
}

// addUncommitted sets the Uncommitted partitions of the group. Empty partitions do not count, because consumers may
// commit only after the first message.
func (e *groupEvaluator) addUncommitted() {
	g := e.group
	assigned := e.lastAssigned()
	for _, name := range slices.Sorted(maps.Keys(assigned)) {
		topic := monitoredTopic(e.metadata, name)
		i, found := findTopic(g.Topics, name)
		var commits []cluster.Commit
		if found {
			commits = g.Topics[i].Commits
		}
		var uncommitted []int32
		for _, id := range assigned[name] {
			if isUncommitted(topic.Partition(id), commits) {
				uncommitted = append(uncommitted, id)
			}
		}
		if len(uncommitted) == 0 {
			continue
		}
		if !found {
			g.Topics = slices.Insert(g.Topics, i, cluster.GroupOffsets{Topic: name})
		}
		slices.Sort(uncommitted)
		// The members of a share group share partitions.
		g.Topics[i].Uncommitted = slices.Compact(uncommitted)
	}
}

// lastAssigned returns the partitions of the members. While they have none, it returns those that were waiting for a
// first commit, so that neither a rebalance nor a crash resolves the alert.
func (e *groupEvaluator) lastAssigned() map[string][]int32 {
	remembers := e.group.State.IsRebalancing() || e.isDeclared()
	if e.group.Assigned != nil || !remembers {
		return e.group.Assigned
	}
	assigned := map[string][]int32{}
	for topic, partitions := range e.memory.Arrived {
		assigned[topic] = slices.Collect(maps.Keys(partitions))
	}
	return assigned
}

// expectsCommits reports whether a partition without a commit counts as lagging. It does not if the application may
// store the offsets of this topic elsewhere.
func (e *groupEvaluator) expectsCommits(offsets *cluster.GroupOffsets) bool {
	hasCommits := func(o cluster.GroupOffsets) bool { return len(o.Commits) > 0 }
	if hasCommits(*offsets) || e.memory.hasConsumed(offsets.Topic) {
		return true
	}
	return e.isDeclared() && slices.ContainsFunc(e.group.Topics, hasCommits)
}

// isUncommitted reports whether a partition may contain messages, and has no commit.
func isUncommitted(p *cluster.Partition, commits []cluster.Commit) bool {
	if p == nil {
		return false
	}
	_, hasCommit := findCommit(commits, p.ID)
	isEmpty := p.End.Known() && p.End == p.Start
	return !hasCommit && !isEmpty
}

// observeArrivals returns when messages began to wait in the partitions of a topic that have no commit. Older messages
// do not count, because a consumer may start at the end of a log.
func (e *groupEvaluator) observeArrivals(topic *cluster.Topic, offsets *cluster.GroupOffsets) map[int32]time.Time {
	m := e.memory
	if e.group.OffsetsUnknown {
		return nil
	}
	for _, id := range offsets.Uncommitted {
		isFirst := m.Arrived[topic.Name][id].IsZero()
		if isFirst && e.hasGrown(topic, id) {
			if m.Arrived == nil {
				m.Arrived = map[string]map[int32]time.Time{}
			}
			request(m.Arrived, topic.Name, id, e.now)
		}
	}
	arrived := m.Arrived[topic.Name]
	maps.DeleteFunc(arrived, func(id int32, _ time.Time) bool {
		return !isUncommitted(topic.Partition(id), offsets.Commits)
	})
	if len(arrived) == 0 {
		delete(m.Arrived, topic.Name)
	}
	return arrived
}

// hasGrown reports whether messages were written to a partition since the previous observation.
func (e *groupEvaluator) hasGrown(topic *cluster.Topic, id int32) bool {
	if !isTracked(topic, id) {
		return false
	}
	ends := &e.addLog(topic).logs[id].ends
	before := ends[e.previousSlot()]
	return before >= 0 && ends[e.slot] > before
}
