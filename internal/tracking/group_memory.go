package tracking

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const memoryFormat = 1

// GroupMemory is what evenkeel remembers of a consumer group beyond the life of one process.
type GroupMemory struct {
	cluster.SavedGroup
	// Format is memoryFormat, or 0 if a release up to 05245d8 has stored the group.
	Format int `json:"format,omitempty"`

	// Known is the first poll that found the group, and Seen the last one.
	Known time.Time `json:"known"`
	Seen  time.Time `json:"seen"`
	// Topics are those with offsets, if Kafka does not list them.
	Topics []string `json:"topics,omitempty"`
	// Protocol is set if the group does not consume topics. Kafka deletes such a group soon after its last member.
	Protocol string `json:"protocol,omitempty"`

	// InZooKeeper is true if the group stores its offsets there.
	InZooKeeper bool `json:"in_zookeeper,omitempty"`

	// Expected is true if the group was seen with members or new commits.
	Expected bool `json:"expected,omitempty"`
	// Dormant is true if it never was, and had long been inactive when it was first found.
	Dormant bool `json:"dormant,omitempty"`
	// Established is true if it was used for a day, or may have been before evenkeel looked.
	Established bool `json:"established,omitempty"`
	// IsBrief is true if evenkeel saw it being created, and it was not used after its first minutes.
	IsBrief bool `json:"brief,omitempty"`
	// ActiveSince is when it last started after a pause. It is zero if evenkeel has not seen that.
	ActiveSince time.Time `json:"active_since,omitzero"`
	// Successors started with its topics when it last stopped. ReplacedBy is the one that does its work.
	Successors []string `json:"successors,omitempty"`
	ReplacedBy string   `json:"replaced_by,omitempty"`

	// Consumed contains the sorted topics that the group was seen to consume. KnowsTopics is true if evenkeel has seen
	// the partitions of members, or commits without members, so that it would know of others.
	Consumed    []string `json:"consumed,omitempty"`
	KnowsTopics bool     `json:"knows_topics,omitempty"`
	// UnreadSince contains since when the members have no longer consumed one of these topics.
	UnreadSince map[string]time.Time `json:"unread_since,omitempty"`
	// Arrived contains when messages began to wait in a partition without a commit, by topic.
	Arrived map[string]map[int32]time.Time `json:"arrived,omitempty"`
	Logs    map[string]GroupLogs           `json:"logs,omitempty"`

	// Oldest is when the oldest unread message was written, or first seen if that is unknown. It is zero if there is
	// none.
	Oldest time.Time   `json:"oldest,omitzero"`
	Wait   CurrentWait `json:"wait,omitzero"`
	Waits  Waits       `json:"waits,omitempty"`
	// Overdue is since when the group would be late, if it were known not to catch up.
	Overdue time.Time `json:"overdue,omitzero"`
	// ReplaySince is when the offsets of a group that was not late moved back. It is zero once the group has caught up.
	ReplaySince time.Time `json:"replay_since,omitzero"`
	// CommitInterval is the time between its last checkpoints, or 0 if it commits frequently.
	CommitInterval time.Duration `json:"commit_interval,omitempty"`
	// Hours is what earlier releases stored instead of Waits; see migrate.
	Hours []int32 `json:"usual,omitempty"`

	// Workers are the expected members of a group that does not consume topics, and WorkersAt is when it last had as
	// many.
	Workers   []cluster.GroupClient `json:"workers,omitempty"`
	WorkersAt time.Time             `json:"workers_at,omitzero"`
	// WorkerLoop is zero unless such a group has rebalanced recently.
	WorkerLoop WorkerLoop `json:"worker_loop,omitzero"`
}

// observeActivity records that the group has members or new commits. It must be called before lastActive changes.
func (m *GroupMemory) observeActivity(now time.Time) {
	if !m.Seen.IsZero() && m.Seen.Sub(m.lastActive()) > handoverTime {
		m.ActiveSince = now
	}
	m.Expected = true
	m.Dormant = false
	m.ReplacedBy = ""
	m.Established = m.Established || now.Sub(m.Known) >= day
	m.IsBrief = m.IsBrief && now.Sub(m.Known) < briefUse
}

// lastActive returns when the group last had members or committed; zero if evenkeel has not seen that.
func (m *GroupMemory) lastActive() time.Time {
	if m.CommitsChanged.After(m.MembersSeen) {
		return m.CommitsChanged
	}
	return m.MembersSeen
}

// expires returns when Kafka deletes the offsets of a group that stays inactive; zero if that is unknown.
func (m *GroupMemory) expires(retention time.Duration) time.Time {
	if m.lastActive().IsZero() || retention == 0 || m.InZooKeeper {
		return time.Time{}
	}
	return m.lastActive().Add(retention)
}

// expiryPrecision is how exactly evenkeel knows when offsets expire.
const expiryPrecision = 10 * time.Minute

// hasExpired reports whether Kafka has deleted the offsets of a late group that is not found any more. If it
// vanished earlier, a person has deleted it.
func (m *GroupMemory) hasExpired(retention time.Duration) bool {
	expires := m.expires(retention)
	return !m.LateSince.IsZero() && !expires.IsZero() && m.Seen.After(expires.Add(-expiryPrecision))
}

func (m *GroupMemory) clone() GroupMemory {
	copied := *m
	copied.Consumed = slices.Clone(m.Consumed)
	copied.UnreadSince = maps.Clone(m.UnreadSince)
	copied.Logs = maps.Clone(m.Logs)
	copied.Arrived = maps.Clone(m.Arrived)
	for topic, partitions := range copied.Arrived {
		copied.Arrived[topic] = maps.Clone(partitions)
	}
	return copied
}
