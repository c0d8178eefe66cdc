package tracking

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxForecast is how far a forecast may look ahead.
const maxForecast = 365 * 24 * time.Hour

// forecast updates the forecasts of the group with those for the current partition.
func (e *groupEvaluator) forecast(topic *cluster.Topic, c *cluster.Commit) {
	g := e.group
	switch c.Verdict {
	case cluster.StatusOK, cluster.StatusUnknown, cluster.StatusAhead, cluster.StatusRewound:
		return
	}
	at := e.window.expectedLoss(e.now, c.LagTime, topic.Settings.MaxAge())
	if c.Verdict == cluster.StatusCatchingUp {
		catchUp := e.window.expectedCatchUp(e.now)
		if catchUp.After(g.ExpectedCatchUp) {
			g.ExpectedCatchUp = catchUp
		}
		if !catchUp.IsZero() && catchUp.Before(at) {
			return
		}
	}
	if at.IsZero() {
		return
	}
	if g.ExpectedLoss == nil {
		g.ExpectedLoss = map[string]time.Time{}
	}
	if first, exists := g.ExpectedLoss[topic.Name]; !exists || at.Before(first) {
		g.ExpectedLoss[topic.Name] = at
	}
}

// mayLose reports whether an earlier forecast of a loss in a topic may still hold.
func (e *groupEvaluator) mayLose(name string, at time.Time) bool {
	topic := monitoredTopic(e.metadata, name)
	if topic == nil {
		return false
	}
	i, hasOffsets := findTopic(e.group.Topics, name)
	if !hasOffsets {
		return e.group.OffsetsUnknown
	}
	// It does not if all unread messages are far too young, as after a reset of the offsets.
	deletedAge := topic.Settings.MaxAge() - at.Sub(e.now)
	return slices.ContainsFunc(e.group.Topics[i].Commits, func(c cluster.Commit) bool {
		return !c.LagTime.Known() || c.LagTime.Duration() >= deletedAge/2
	})
}

// findNextLoss sets when the group will lose messages first, if it has less time left than it is behind.
func (e *groupEvaluator) findNextLoss() {
	g := e.group
	m := e.memory
	var topic string
	var at time.Time
	if !m.LateSince.IsZero() && e.members == 0 {
		at = m.expires(e.found.OffsetsRetention)
	}
	for t, expected := range g.ExpectedLoss {
		if at.IsZero() || cmp.Or(expected.Compare(at), cmp.Compare(t, topic)) < 0 {
			topic = t
			at = expected
		}
	}
	if at.IsZero() || m.Oldest.IsZero() || at.Sub(e.now) >= e.now.Sub(m.Oldest) {
		return
	}
	// A group that keeps its rhythm reads the messages in time.
	if m.LateSince.IsZero() && g.UsualWait > 0 && at.Sub(m.Oldest) > longestUsual(g.UsualWait) {
		return
	}
	g.NextLoss = at
	g.NextLossTopic = topic
}

// expectedLoss returns when retention will delete the first message that the group has not
// committed. It is zero if the group stays ahead of the retention, or if that is unknown.
//
// Kafka deletes a segment when its newest message is older than retention.ms
// (UnifiedLog.deleteRetentionMsBreachedSegments). So a message is deleted when it reaches that age,
// or later, with the rest of its segment. A group that consumes nothing has retention - age left.
// Otherwise its oldest message ages more slowly: lag messages were written in the last age seconds,
// so by consuming n messages the group advances by n * age / lag seconds of the log.
func (w *window) expectedLoss(now time.Time, age cluster.Age, retention time.Duration) time.Time {
	if !w.isFull() || !age.Known() || retention == 0 || w.last().lag() == 0 {
		return time.Time{}
	}
	consumed := max(w.rate(func(p point) int64 { return p.committed }), 0)
	aging := 1 - consumed*age.Duration().Seconds()/float64(w.last().lag())
	return forecast(now, max(retention-age.Duration(), 0).Seconds(), aging)
}

// expectedCatchUp returns when the lag will be 0. It is zero if the lag does not decrease.
func (w *window) expectedCatchUp(now time.Time) time.Time {
	return forecast(now, float64(w.last().lag()), -w.rate(point.lag))
}

// forecast returns when a distance is covered at a speed, or zero if that is never or in the far
// future.
func forecast(now time.Time, distance, perSecond float64) time.Time {
	if perSecond <= 0 || distance/perSecond > maxForecast.Seconds() {
		return time.Time{}
	}
	return now.Add(time.Duration(distance / perSecond * float64(time.Second)))
}
