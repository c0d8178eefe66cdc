package retention

import (
	"cmp"
	"maps"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/timeline"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

// Forecast contains when retention will delete messages that a group has not consumed, by topic. Snapshots share the
// map, so each poll replaces it.
type Forecast struct {
	ExpectedLoss map[string]time.Time `json:"expected_loss,omitempty"`
}

// Observe sets the forecasts of the group. An earlier one stays until the upper bound of the age, or progress, refutes it.
// Kafka deletes its offsets at expires, unless that is zero, and its schedule has it read messages within readsWithin.
func (f *Forecast) Observe(g *Input, expires time.Time, readsWithin time.Duration) {
	for i := range g.Tracked {
		t := &g.Tracked[i]
		// The size is unknown while a leader is down, which must end no forecast.
		if t.Settings.RetentionBytes > 0 {
			if size, known := t.MessageSize(); known {
				g.Saved[t.Index].MessageSize = size
			}
		}
		if at, exists := f.ExpectedLoss[t.Name]; exists && t.Unreadable {
			g.expectLoss(t, at, g.Saved[t.Index].LosesBySize)
		}
		for j := range t.Tracked {
			if !t.IsLeftover {
				f.updatePartition(g, t, &t.Tracked[j])
			}
		}
	}
	// A member that has caught up in one partition has more time for its others.
	if g.Capacity != nil {
		g.ExpectedCatchUp = cmp.Or(g.Capacity.CatchUp, g.ExpectedCatchUp)
	}
	if g.Verdict.Status != cluster.StatusCatchingUp || !g.LagTime.Known() || g.IsLagTimePartial {
		g.ExpectedCatchUp = time.Time{}
	}
	if g.OffsetsUnknown {
		g.ExpectedLoss = maps.Clone(f.ExpectedLoss)
		maps.DeleteFunc(g.ExpectedLoss, func(topic string, _ time.Time) bool { return !g.Metadata.Topic(topic).IsMonitored() })
	}
	f.ExpectedLoss = g.ExpectedLoss
	f.findNextLoss(g, expires, readsWithin)
}

func (f *Forecast) updatePartition(g *Input, t *commits.Topic, p *commits.Partition) {
	if g.Statuses.Of(p).ByPolls == cluster.StatusOK && p.Commit.Verdict() == cluster.StatusOK {
		return
	}
	w := g.window(t, p)
	status := p.Commit.Verdict()
	isNear := g.isNearRetention(t, p, &w)
	switch {
	case isNear && g.isStuck(t, p):
		// Neither waiting for the next checkpoint nor restarts of evenkeel may delay the warning.
	case status == cluster.StatusOK, status == cluster.StatusAhead, status == cluster.StatusRewound, g.Ages.Of(p).Most == 0:
		return
	case status == cluster.StatusUnknown, !w.IsFull():
		f.keep(g, t, p)
		return
	case !isNear && !g.Ages.Of(p).IsPrecise():
		// It takes no age to see that the backlog is far from retention.bytes.
		if !g.Saved[t.Index].LosesBySize {
			f.keep(g, t, p)
		}
		return
	}
	retention, isBySize := g.retention(t, p, &w)
	at := expectedLoss(&w, g.Now, g.Ages.Of(p).OfMessage(), retention)
	// The lower bound overstates the pace of the producers, so no group would seem to be fast enough.
	if isBySize && !g.Ages.Of(p).IsPrecise() && status.IsReading() {
		at = window.Arrival(g.Now, max(g.maxMessages(t)-float64(w.Last().Lag()), 0), w.Rate(window.Point.Lag))
	}
	if status == cluster.StatusCatchingUp {
		catchUp := window.Arrival(g.Now, float64(w.Last().Lag()), -w.Rate(window.Point.Lag))
		if catchUp.After(g.ExpectedCatchUp) && w.GainsBetweenCommits() && !g.Statuses.Of(p).IsFromFewerMembers {
			g.ExpectedCatchUp = catchUp
		}
		if !catchUp.IsZero() && catchUp.Before(at) {
			return
		}
	}
	switch {
	case !at.IsZero():
		g.expectLoss(t, at, isBySize)
	case t.Settings == cluster.TopicSettings{} && status != cluster.StatusCatchingUp:
		// Topic configs that can no longer be read refute nothing.
		f.keep(g, t, p)
	}
}

// keep keeps the earlier forecast for a topic if it may still hold for a partition. A longer retention.ms postpones it.
func (f *Forecast) keep(g *Input, t *commits.Topic, p *commits.Partition) {
	at, exists := f.ExpectedLoss[t.Name]
	switch deleted := g.Oldest.Add(t.Settings.MaxAge() - t.RetryDelay); {
	case !exists, !g.mayLose(t, p, at):
	case g.Saved[t.Index].LosesBySize:
		g.expectLoss(t, at, true)
	case t.Settings.RetentionTime < 0:
	case deleted.After(at):
		g.expectLoss(t, deleted, false)
	default:
		g.expectLoss(t, at, false)
	}
}

// isStuck reports whether the group has not committed in a partition for a window, which may span restarts.
func (g *Input) isStuck(t *commits.Topic, p *commits.Partition) bool {
	w := g.Ages.Saved[t.Index].Witness
	isWitness := !w.Since.IsZero() && w.Partition == p.ID && g.Statuses.Of(p).ByPolls != cluster.StatusAhead
	hasStayed := isWitness && g.Now.Sub(w.At) >= g.WindowLength()
	return hasStayed || g.Statuses.Of(p).ByPolls.IsStuck()
}

// expectLoss sets when the group loses messages of a topic, unless another partition loses them earlier.
func (g *Input) expectLoss(t *commits.Topic, at time.Time, isBySize bool) {
	if first, exists := g.ExpectedLoss[t.Name]; !exists || at.Before(first) {
		g.ExpectedLoss = lazymap.Put(g.ExpectedLoss, t.Name, at)
		g.Saved[t.Index].LosesBySize = isBySize
	}
}

// mayLose reports whether an earlier forecast may still hold for a partition. It does not if the unread messages are
// far too few or too young, as after a reset of the offsets.
func (g *Input) mayLose(t *commits.Topic, p *commits.Partition, at time.Time) bool {
	switch {
	case g.Ages.Of(p).Most == timeline.Unbounded:
		return true
	case g.Saved[t.Index].LosesBySize:
		w := g.window(t, p)
		return float64(w.Last().Lag()) >= g.maxMessages(t)/4
	default:
		deletedAge := t.Settings.MaxAge() - at.Sub(g.Now)
		return g.Ages.Of(p).Most >= deletedAge/2
	}
}

// findNextLoss sets when the group will lose messages first, if it has less time left than it is behind.
func (f *Forecast) findNextLoss(g *Input, expires time.Time, readsWithin time.Duration) {
	var first string
	var at time.Time
	if g.IsLagging && g.AllMembers == 0 {
		at = expires
	}
	for name, expected := range f.ExpectedLoss {
		if at.IsZero() || cmp.Or(expected.Compare(at), cmp.Compare(name, first)) < 0 {
			first = name
			at = expected
		}
	}
	if at.IsZero() || g.Oldest.IsZero() {
		return
	}
	written := g.Oldest.Add(g.Ages.LostWait)
	g.LossIsNearAt = written.Add(at.Sub(written) / 2)
	if at.Sub(g.Now) >= g.Now.Sub(written) {
		return
	}
	// A group that follows its schedule reads the messages in time.
	if !g.IsLagging && g.UsualWait > 0 && at.Sub(g.Oldest) > readsWithin {
		return
	}
	g.NextLoss = at
	g.NextLossTopic = first
}

// expectedLoss returns when retention will delete the first message that the group has not
// committed. It is zero if the group stays ahead of the retention, or if that is unknown.
//
// Kafka deletes a segment when its newest message is older than retention.ms
// (UnifiedLog.deleteRetentionMsBreachedSegments). So a message is deleted when it reaches that age,
// or later, with the rest of its segment. A group that consumes nothing has retention - age left.
// Otherwise its oldest message ages more slowly: lag messages were written in the last age seconds,
// so by consuming n messages the group advances by n * age / lag seconds of the log.
func expectedLoss(w *window.Window, now time.Time, age, retention time.Duration) time.Time {
	if retention == 0 || w.Last().Lag() == 0 {
		return time.Time{}
	}
	consumed := max(w.Rate(func(p window.Point) int64 { return p.Committed }), 0)
	aging := 1 - consumed*age.Seconds()/float64(w.Last().Lag())
	return window.Arrival(now, max(retention-age, 0).Seconds(), aging)
}
