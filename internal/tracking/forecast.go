package tracking

import (
	"cmp"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxForecast is how far a forecast may look ahead.
const maxForecast = 365 * 24 * time.Hour

// forecast updates the forecasts of the group with those for the current partition. IsPausing is true if the
// whole window has no commit.
func (e *groupEvaluator) forecast(t *evaluatedTopic, c *cluster.Commit, oldest oldestMessage, isPausing bool) {
	g := e.group
	switch {
	case isPausing && c.LagTime.Known() && e.isNearRetention(t, c.LagTime):
		// Waiting for the next checkpoint must not delay the warning.
	case c.Verdict == cluster.StatusOK, c.Verdict == cluster.StatusAhead, c.Verdict == cluster.StatusRewound:
		return
	case oldest.mayBeInvisible && !oldest.isPending:
		return
	case c.Verdict == cluster.StatusUnknown, oldest.isPending:
		// A forecast needs several polls, so the last one stays meanwhile.
		if at, exists := e.memory.ExpectedLoss[t.Name]; exists && e.mayLose(t, c, at) {
			e.expectLoss(t, at, t.logs.LosesBySize)
		}
		return
	}
	retention, isBySize := e.retention(t, c.LagTime)
	at := e.window.expectedLoss(e.now, c.LagTime, retention)
	if c.Verdict == cluster.StatusCatchingUp {
		catchUp := e.window.expectedCatchUp(e.now)
		if catchUp.After(g.ExpectedCatchUp) {
			g.ExpectedCatchUp = catchUp
		}
		if !catchUp.IsZero() && catchUp.Before(at) {
			return
		}
	}
	if !at.IsZero() {
		e.expectLoss(t, at, isBySize)
	}
}

// expectLoss sets when the group loses messages of a topic, unless another partition loses them earlier.
func (e *groupEvaluator) expectLoss(t *evaluatedTopic, at time.Time, isBySize bool) {
	g := e.group
	if g.ExpectedLoss == nil {
		g.ExpectedLoss = map[string]time.Time{}
	}
	if first, exists := g.ExpectedLoss[t.Name]; !exists || at.Before(first) {
		g.ExpectedLoss[t.Name] = at
		t.logs.LosesBySize = isBySize
	}
}

// retention returns at which age the oldest unread message of the current partition is deleted, or 0 if that is
// unknown. For retention.bytes, it assumes that producers keep the pace at which they wrote the unread messages.
func (e *groupEvaluator) retention(t *evaluatedTopic, age cluster.Age) (retention time.Duration, isBySize bool) {
	byTime := t.Settings.MaxAge()
	limit := t.logs.maxMessages(t.Topic)
	if limit == 0 || age.Duration() <= 0 {
		return byTime, false
	}
	unread := float64(e.window.last().lag())
	pace := unread / age.Duration().Seconds()
	// The input of a job may arrive in one batch, long before its run.
	if e.memory.Wait.Usual > 0 && e.memory.LateSince.IsZero() {
		pace = min(pace, e.window.rate(func(p point) int64 { return p.end }))
	}
	full := forecast(e.now, max(limit+t.restOfSegment(e.window.last(), pace)-unread, 0), pace)
	bySize := age.Duration() + full.Sub(e.now)
	if full.IsZero() || bySize >= cmp.Or(byTime, cluster.Forever) {
		return byTime, false
	}
	return bySize, true
}

// restOfSegment estimates how many unread messages belong to the oldest segment once that is complete. Kafka deletes
// a segment only when the later ones alone fill retention.bytes. Where those begin is too uncertain to count on.
func (t *evaluatedTopic) restOfSegment(p point, pace float64) float64 {
	segment := min(float64(t.Settings.SegmentBytes)/t.logs.MessageSize, t.Settings.SegmentTime.Seconds()*pace)
	read := max(p.committed-p.start, 0)
	return max(segment-float64(read), 0)
}

// mayLose reports whether an earlier forecast may still hold for the current partition. It does not if the unread
// messages are far too few or too young, as after a reset of the offsets.
func (e *groupEvaluator) mayLose(t *evaluatedTopic, c *cluster.Commit, at time.Time) bool {
	switch {
	case !c.LagTime.Known():
		return true
	case t.logs.LosesBySize:
		return float64(e.window.last().lag()) >= t.logs.maxMessages(t.Topic)/4
	default:
		deletedAge := t.Settings.MaxAge() - at.Sub(e.now)
		return c.LagTime.Duration() >= deletedAge/2
	}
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
	g.NextLossIsBySize = m.Logs[topic].LosesBySize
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
