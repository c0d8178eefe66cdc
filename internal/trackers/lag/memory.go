package lag

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/memory"
)

// GroupMemory is what evenkeel remembers of a consumer group beyond the life of one process. Each embedded struct is the
// state of a stage.
type GroupMemory struct {
	// Known is the first poll that found the group, and Seen the last one.
	Known time.Time `json:"known"`
	Seen  time.Time `json:"seen"`
	// IsDeleted is true if the coordinator has since shown that the group no longer exists.
	IsDeleted bool `json:"deleted,omitempty"`
	// InZooKeeper is true if the group stores its offsets there.
	InZooKeeper bool `json:"in_zookeeper,omitempty"`
	// Topics are those with offsets, if Kafka does not list them. The poller sets them.
	Topics []string `json:"topics,omitempty"`
	// Lagging is set by the poller.
	Lagging LaggingTopics `json:"lagging,omitzero"`
	// Protocol is set if the group does not consume topics. Kafka deletes such a group soon after its last member.
	Protocol string               `json:"protocol,omitempty"`
	Logs     map[string]GroupLogs `json:"logs,omitempty"`

	activity
	consumption
	status
	losses
	usage
	schedule
	decision
	forecast
}

// LaggingTopics are the topics in which a group was lagging when its offsets were last known.
type LaggingTopics struct {
	Names []string  `json:"names"`
	Seen  time.Time `json:"seen"`
}

// GroupLogs is what evenkeel has learned about the logs of one topic of a group.
type GroupLogs struct {
	// ReachedEnd and Witness belong to the age stage. ReachedEnd has a bit for each partition in which the group has
	// committed the very end of the log. It is only kept in clusters with transactions.
	ReachedEnd []byte  `json:"reached_end,omitempty"`
	Witness    Witness `json:"witness,omitzero"`
	// Committed belongs to the consumption stage. It is the sum of the committed offsets while only a commit can show
	// which of several topics the group consumes, and 0 otherwise.
	Committed int64 `json:"committed,omitempty"`
	// Overtaken belongs to the status stage. It is how far the committed offsets are before the starts of the logs.
	Overtaken int64 `json:"overtaken,omitempty"`
	// MessageSize and LosesBySize belong to the forecast. MessageSize is the last known average, if the topic has
	// retention.bytes. LosesBySize is true if the expected loss is due to that setting.
	MessageSize float64 `json:"message_size,omitempty"`
	LosesBySize bool    `json:"loses_by_size,omitempty"`
}

// newMemory returns the memory of a group at first sight. It is only known to be new if the previous snapshot had all groups.
func (p *poll) newMemory(g *cluster.Group) *GroupMemory {
	isNew := p.hadAllGroups && p.wereUnread[g.Name] == nil
	if g.InZooKeeper {
		isNew = p.hadOldGroups
	}
	m := &GroupMemory{Known: p.now, Established: !isNew}
	if p.now.Sub(p.previous) <= handoverTime {
		m.ActiveSince = p.now
		m.IsBrief = isNew
	}
	return m
}

// Memory returns what has to survive a restart, by group. The caller owns the map, but must not change the maps and
// slices of a group.
func (t *Tracker) Memory() map[string]GroupMemory {
	all := make(map[string]GroupMemory, len(t.memories)-len(t.unsaved))
	for name, m := range t.memories {
		if t.unsaved[name] {
			continue
		}
		all[name] = *m
	}
	return all
}

// limitSaved leaves out the groups that were deleted first if there are too many. Each poll copies the saved groups
// while the previous copy is still in use, so they may only take a part of the memory.
func (t *Tracker) limitSaved(deleted []string) {
	t.unsaved = nil
	const bytesPerGroup = 15_000
	excess := min(len(t.memories)-int(memory.MaxGroupMemory()/bytesPerGroup), len(deleted))
	if excess <= 0 {
		return
	}
	slices.SortFunc(deleted, func(a, b string) int { return t.memories[a].Seen.Compare(t.memories[b].Seen) })
	for _, name := range deleted[:excess] {
		t.unsaved = put(t.unsaved, name, true)
	}
}

// Restore restores what Memory and Logs have returned in an earlier process. It must be called before the first Observe.
func (t *Tracker) Restore(groups map[string]GroupMemory, logs map[string]SavedLog) {
	t.logs.saved = maps.Clone(logs)
	for name, m := range groups {
		t.memories[name] = &m
		if m.Seen.After(t.previous) {
			t.previous = m.Seen
		}
	}
	// Until groups can be read, those that the last poll did not find count as deleted, unless they are lagging.
	var absent []string
	for name, m := range t.memories {
		if m.Seen.Before(t.previous) && !m.isLagging() {
			absent = append(absent, name)
		}
	}
	t.limitSaved(absent)
}

// unshare copies the maps and slices that the stages change in place, because saved copies of the group share them.
// Groups that no longer exist are never changed, so theirs are in memory only once.
func (m *GroupMemory) unshare() {
	m.Consumed = slices.Clone(m.Consumed)
	m.UnreadSince = maps.Clone(m.UnreadSince)
	m.Logs = maps.Clone(m.Logs)
	m.Arrived = maps.Clone(m.Arrived)
	for topic, partitions := range m.Arrived {
		m.Arrived[topic] = maps.Clone(partitions)
	}
}

func (m *GroupMemory) savedGroup() cluster.SavedGroup {
	return cluster.SavedGroup{
		MembersSeen: m.MembersSeen, CommitsChanged: m.CommitsChanged, Host: m.Host,
		Symptom: m.Symptom, MayBeStuck: m.MayBeStuck, LostAt: m.LostAt,
		LateSince: m.LateSince, LastCause: m.LastCause, LastCauseAt: m.LastCauseAt,
		ExpectedLoss: m.ExpectedLoss,
	}
}

func (m *GroupMemory) setLogs(topic string, l GroupLogs) {
	if l.ReachedEnd == nil && l.MessageSize == 0 && l.Committed == 0 && l.Overtaken == 0 && l.Witness.Since.IsZero() {
		delete(m.Logs, topic)
		return
	}
	m.Logs = put(m.Logs, topic, l)
}

// forgetOffsets resets the stages that depend on the offsets of a deleted group. A new group of its name has others.
func (m *GroupMemory) forgetOffsets() {
	m.forgetWaiting()
	m.decision = decision{}
	m.forecast = forecast{}
}

// expires returns when Kafka deletes the offsets of a group that stays inactive, or zero if that is unknown.
func (m *GroupMemory) expires(retention time.Duration) time.Time {
	if m.lastActive().IsZero() || retention == 0 || m.InZooKeeper {
		return time.Time{}
	}
	return m.lastActive().Add(retention)
}

// expiryPrecision is how exactly evenkeel knows when offsets expire.
const expiryPrecision = 10 * time.Minute

// hasExpired reports whether Kafka has deleted the offsets of a lagging group that is not found any more. If it
// vanished earlier, a person has deleted it.
func (m *GroupMemory) hasExpired(retention time.Duration) bool {
	expires := m.expires(retention)
	return m.isLagging() && !expires.IsZero() && m.Seen.After(expires.Add(-expiryPrecision))
}
