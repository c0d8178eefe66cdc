package tracking

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// hoursOfWeek is how many hours a week has. Many consumers work at the same hours each day or week.
const hoursOfWeek = 7 * 24

// GroupMemory is what evenkeel remembers of a consumer group beyond the life of one process.
type GroupMemory struct {
	cluster.SavedGroup

	Seen     time.Time `json:"seen"`               // last poll that found the group
	Known    time.Time `json:"known"`              // first poll that found it
	Expected bool      `json:"expected,omitempty"` // somebody needs to know if the group stops

	Topics []string `json:"topics,omitempty"` // with offsets, if Kafka does not list them
	// Protocol is set if the group does not consume topics. Kafka deletes such a group soon after its last member.
	Protocol string `json:"protocol,omitempty"`
	// Consumed contains the topics of its last members, if it has offsets in others, too.
	Consumed []string `json:"consumed,omitempty"`

	// Oldest is when the oldest unread message was written, or first seen if that is unknown; zero if
	// there is none.
	Oldest time.Time `json:"oldest,omitzero"`
	// Overdue is since when that message has waited too long, unless the group is known to catch up.
	Overdue time.Time `json:"overdue,omitzero"`
	// Usual is the longest time in seconds that messages waited until they were read, in each hour of
	// the week. It is nil for groups that are always on time.
	Usual []int32 `json:"usual,omitempty"`
	// Hour is the last hour whose entry in Usual was cleared, and HourBefore that entry a week ago.
	Hour       time.Time `json:"hour,omitzero"`
	HourBefore int32     `json:"hour_before,omitempty"`
	// Behind has the same since messages have waited for longer than the objective. It becomes usual when they
	// no longer do.
	Behind map[int]int32 `json:"unread,omitempty"`
	// ReadAt is when the group last read messages that had waited for longer than the objective.
	ReadAt time.Time `json:"read_at,omitzero"`

	// Expected members of a group that does not consume topics, and when it last had as many.
	Workers   []cluster.GroupClient `json:"workers,omitempty"`
	WorkersAt time.Time             `json:"workers_at,omitzero"`
}

func hourOfWeek(t time.Time) int {
	return int(t.Unix()/3600) % hoursOfWeek
}

// observe updates how long messages wait. Age is that of the oldest unread message. It returns whether the
// one that was the oldest before has been read.
func (m *GroupMemory) observe(now time.Time, age, objective time.Duration) (isRead bool) {
	oldest := now.Add(-age)
	hour := hourOfWeek(now)
	isRead = !m.Oldest.IsZero() && (age == 0 || oldest.Sub(m.Oldest) > age/10) // write times are estimated
	if age <= objective {
		m.startHour(now)
		if isRead {
			m.learn(now, objective)
		}
	} else {
		if m.Behind == nil {
			m.Behind = map[int]int32{}
		}
		m.Behind[hour] = seconds32(age)
	}
	m.Oldest = oldest
	if age == 0 {
		m.Oldest = time.Time{}
	}
	return isRead
}

// startHour makes room for how long messages wait in this hour, so that an old outage is forgotten.
func (m *GroupMemory) startHour(now time.Time) {
	start := now.Truncate(time.Hour)
	if m.Usual == nil || m.Hour.Equal(start) {
		return
	}
	hour := hourOfWeek(now)
	m.Hour = start
	m.HourBefore = m.Usual[hour]
	m.Usual[hour] = 0
}

// learn takes over how long the oldest message has waited, which has been read.
func (m *GroupMemory) learn(now time.Time, objective time.Duration) {
	waited := now.Sub(m.Oldest)
	hour := hourOfWeek(now)
	if waited > objective {
		m.ReadAt = now
	}
	if m.Usual == nil && waited <= objective {
		return
	}
	if m.Usual == nil {
		m.Usual = make([]int32, hoursOfWeek)
		m.Hour = now.Truncate(time.Hour)
	}
	for h, seconds := range m.Behind {
		m.Usual[h] = seconds
	}
	m.Behind = nil
	m.Usual[hour] = max(m.Usual[hour], seconds32(waited))
}

func seconds32(d time.Duration) int32 {
	return int32(min(d.Seconds(), math.MaxInt32))
}

// usual returns how long messages waited at the same hour yesterday or a week ago. Age is that of the oldest
// unread message.
func (m *GroupMemory) usual(now time.Time, age time.Duration) time.Duration {
	hour := hourOfWeek(now)
	longest := m.HourBefore
	for _, before := range []int{24, 25} {
		seconds := m.Behind[(hour-before+hoursOfWeek)%hoursOfWeek]
		isOther := age < (time.Duration(seconds)*time.Second+24*time.Hour)*9/10
		if isOther { // what waited yesterday has been read
			longest = max(longest, seconds)
		}
	}
	if m.Usual == nil {
		return time.Duration(longest) * time.Second
	}
	hours := []int{24, 25} // the previous hour, too: jobs do not start to the minute
	if now.Sub(m.ReadAt) > 2*time.Hour {
		hours = append(hours, 0, 1) // of the previous week, not of today
	}
	for _, before := range hours {
		longest = max(longest, m.Usual[(hour-before+hoursOfWeek)%hoursOfWeek])
	}
	if now.Sub(m.Known) < 24*time.Hour { // there is no yesterday
		for _, seconds := range m.Usual {
			longest = max(longest, seconds)
		}
	}
	return time.Duration(longest) * time.Second
}

// isExpected reports whether a group is expected to consume: evenkeel has seen it do so, or its oldest
// unread message was less than a day old when evenkeel first saw the group.
func (m *GroupMemory) isExpected() bool {
	return m.Expected || m.Oldest.IsZero() || m.Oldest.After(m.Known.Add(-24*time.Hour))
}

// missingWorkersPeriod is how long missing workers are expected to return. Later, they were probably
// removed on purpose.
const missingWorkersPeriod = time.Hour

// updateWorkers updates the expected workers after a full window, in which there were always as many as lasting.
// If none is left, they are expected for a day.
func (m *GroupMemory) updateWorkers(lasting int, current []cluster.GroupClient, now time.Time) {
	period := missingWorkersPeriod
	if lasting == 0 {
		period = 24 * time.Hour
	}
	if lasting >= len(m.Workers) || now.Sub(m.WorkersAt) >= period {
		m.Workers = current[:min(lasting, len(current))]
		m.WorkersAt = now
	}
}

func (m *GroupMemory) missingWorkers(current []cluster.GroupClient) (missing []string) {
	for _, w := range m.Workers {
		if !slices.ContainsFunc(current, func(c cluster.GroupClient) bool { return c.ID == w.ID && c.Host == w.Host }) {
			missing = append(missing, fmt.Sprintf("%s at %s", cluster.Printable(w.ID), w.Host))
		}
	}
	return missing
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
	if m.lastActive().IsZero() || retention == 0 {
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
	copied.Usual = slices.Clone(m.Usual)
	copied.Behind = maps.Clone(m.Behind)
	return copied
}
