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

// isAbandoned reports whether the group has offsets in a topic, but was only ever seen to consume others.
func (e *groupEvaluator) isAbandoned(topic string) bool {
	return e.memory.KnowsTopics && e.members <= e.group.Members && !e.memory.hasConsumed(topic)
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
	for _, name := range slices.Sorted(maps.Keys(g.Assigned)) {
		topic := monitoredTopic(e.metadata, name)
		i, found := findTopic(g.Topics, name)
		var commits []cluster.Commit
		if found {
			commits = g.Topics[i].Commits
		}
		var uncommitted []int32
		for _, id := range g.Assigned[name] {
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
// do not count, because a consumer may start at the end of a log. Neither does a topic that never had a commit,
// because the application may store its offsets elsewhere.
func (e *groupEvaluator) observeArrivals(topic *cluster.Topic, offsets *cluster.GroupOffsets) map[int32]time.Time {
	m := e.memory
	if e.group.OffsetsUnknown {
		return nil
	}
	expectsCommits := len(offsets.Commits) > 0 || m.hasConsumed(topic.Name)
	for _, id := range offsets.Uncommitted {
		isFirst := m.Arrived[topic.Name][id].IsZero()
		if isFirst && expectsCommits && e.hasGrown(topic, id) {
			if m.Arrived == nil {
				m.Arrived = map[string]map[int32]time.Time{}
			}
			request(m.Arrived, topic.Name, id, e.now)
		}
	}
	arrived := m.Arrived[topic.Name]
	maps.DeleteFunc(arrived, func(id int32, _ time.Time) bool {
		return !expectsCommits || !isUncommitted(topic.Partition(id), offsets.Commits)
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
