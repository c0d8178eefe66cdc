package lag

import (
	"maps"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// losses is when retention last deleted messages that a group had not consumed, or zero if it never did.
type losses struct {
	LostAt time.Time `json:"lost_at,omitzero"`
}

// deleted contains the start of a log in the previous snapshot, and the offset up to which deleted messages are counted.
type deleted struct{ start, counted cluster.Offset }

// observe counts the lost messages of the topics that the group is expected to consume.
func (l *losses) observe(g *group) {
	isUsed := g.whyUnused() == ""
	for i := range g.topics {
		t := &g.topics[i]
		isExpected := isUsed && !t.isLeftover
		for j := range t.partitions {
			if p := &t.partitions[j]; isExpected && p.isReadable && t.offsets.ShareLags == nil {
				l.observePartition(g, t, p)
			}
		}
		t.history.isExpected = isExpected
	}
	if !g.OffsetsUnknown {
		maps.DeleteFunc(g.history.lost, func(topic string, _ int) bool { return !g.hasOffsets(topic) })
	}
	g.Lost = maps.Clone(g.history.lost)
}

func (l *losses) observePartition(g *group, t *topic, p *partition) {
	d := &p.history.deleted
	committed := p.history.lastCommit
	// A restart forgets the start of the log, but not that a loss was due.
	if !d.start.Known() && committed < p.Start.Int() && l.isFirstLossDue(g, t) {
		l.LostAt = g.now
	}
	// Since the previous poll, a lagging or slow group may have continued at the start of the log. After a gap in the
	// observations, it may as well have read everything.
	isRecent := g.observations > 1 && p.history.commits[g.previousSlot()] >= 0
	if isRecent && p.before < p.Start.Int() && g.maySkip(t, p) && t.isLimited(p) {
		committed = p.before
		d.start = p.Start
	}
	n := d.count(committed, p.Start, t.history.isExpected)
	g.history.lost[t.Name] += n
	if n > 0 {
		l.LostAt = g.now
	}
}

// isFirstLossDue reports whether the forecast for a topic has passed, and the group has lost nothing while lagging.
func (l *losses) isFirstLossDue(g *group, t *topic) bool {
	due, exists := g.memory.ExpectedLoss[t.Name]
	return exists && !due.After(g.now) && l.LostAt.Before(g.memory.LateSince)
}

// maySkip reports whether the group is so far behind that retention may overtake it between two polls.
func (g *group) maySkip(t *topic, p *partition) bool {
	if g.memory.isLagging() || p.byPolls == &ruleSlow {
		return true
	}
	// The status does not show a group that stays near the retention, because skipping messages looks like progress.
	w := g.fillWindow(t, p)
	return w.isFull() && !w.caughtUp() && !w.rewound() && g.isNearRetention(t, p)
}

// isLimited reports whether retention may move the start of a log. Otherwise its consumers delete what they have read.
func (t *topic) isLimited(p *partition) bool {
	// Without the configs, only the topics that Kafka Streams purges are known to lose nothing.
	if t.Settings.CleanupPolicy == "" && t.Settings.RetentionTime == 0 {
		return !strings.HasSuffix(t.Name, "-repartition")
	}
	limit := t.maxMessages()
	// The size of a message is only an average.
	isFull := limit > 0 && float64(p.End.Int()-p.Start.Int()) >= 0.9*limit
	return isFull || t.Settings.MaxAge() > 0
}

// count returns how many unconsumed messages were deleted since the previous call. It returns 0 if the group was not
// expected to consume them at that time.
//
// Kafka Streams deletes what it has consumed, perhaps between the requests for its commits and for the start
// of the log. So commits are compared with the start that was read before them.
func (d *deleted) count(committed int64, start cluster.Offset, wasExpected bool) (n int) {
	before := d.start
	d.start = start
	if !before.Known() {
		return 0
	}
	if wasExpected && d.counted.Known() {
		n = int(max(before.Int()-max(committed, d.counted.Int()), 0))
	}
	d.counted = before
	return n
}
