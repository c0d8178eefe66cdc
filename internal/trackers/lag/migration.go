package lag

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// migrate converts what releases up to 05245d8 stored of a group. It must be called before the group is evaluated.
func (m *GroupMemory) migrate(g *cluster.Group) {
	if m.Format == memoryFormat {
		return
	}
	m.Format = memoryFormat
	m.Established = m.lastActive().Sub(m.Known) >= day
	// These releases stored the topics of the members only if the group had offsets in others, too.
	m.KnowsTopics = len(m.Consumed) > 0
	if !m.KnowsTopics && m.Expected {
		for _, offsets := range g.Topics {
			m.setConsumed(offsets.Topic)
		}
	}
	if len(m.Hours) > 0 {
		m.Waits = m.periodsOfHours(g.MaxLag)
		m.Hours = nil
	}
}

// periodsOfHours converts Hours, which contains how many seconds messages waited in each hour of the last week. Each peak
// above the objective is the end of a period. It is entered twice, so that it is a schedule.
func (m *GroupMemory) periodsOfHours(objective time.Duration) Periods {
	lengthIn := func(hour time.Time) time.Duration {
		return time.Duration(m.Hours[uint64(hour.Unix()/3600)%uint64(len(m.Hours))]) * time.Second
	}
	isBetweenRuns := !m.Oldest.IsZero() && m.Seen.Sub(m.Oldest) > objective && m.LateSince.IsZero()
	var periods Periods
	for before := week - time.Hour; before >= 0; before -= time.Hour {
		hour := m.Seen.Truncate(time.Hour).Add(-before)
		length := lengthIn(hour)
		neighbor := max(lengthIn(hour.Add(-time.Hour)), lengthIn(hour.Add(time.Hour)))
		if length <= objective || neighbor > length+time.Hour/2 {
			continue
		}
		start := hour.Add(time.Hour/2 - length)
		// A period of several weeks may have ended in any week. If it is that of a job, the current period began then.
		if length > week+day {
			if !isBetweenRuns {
				continue
			}
			start = m.Oldest.Add(-length)
		}
		periods = append(periods, Period{Start: start.Add(-max(week, length)), Length: length}, Period{Start: start, Length: length})
	}
	slices.SortFunc(periods, func(a, b Period) int { return a.Start.Compare(b.Start) })
	return periods[max(len(periods)-maxPeriods, 0):]
}
