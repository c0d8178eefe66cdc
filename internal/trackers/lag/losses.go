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
	isUsed := g.disuse() == inUse
	for i := range g.topics {
		t := &g.topics[i]
		t.history.isExpected = isUsed && !t.isLeftover
		if t.history.isExpected && t.offsets.ShareLags == nil {
			l.observeTopic(g, t)
			continue
		}
		for j := range t.partitions {
			t.partitions[j].history.deleted = deletedWhileUnused(&t.partitions[j])
		}
	}
	if !g.OffsetsUnknown {
		maps.DeleteFunc(g.history.lost, func(topic string, _ int) bool { return !g.hasOffsets(topic) })
	}
	g.Lost = maps.Clone(g.history.lost)
}

// deletedWhileUnused forgets what retention has deleted, which is no loss even if the group starts again. But a group
// that has just advanced has read up to its commit, so the messages after that were still there when it resumed.
func deletedWhileUnused(p *partition) deleted {
	if p.hasChanged && cluster.OffsetAt(p.before).Before(p.commit.Offset) {
		return deleted{start: p.Start, counted: p.commit.Offset}
	}
	return deleted{}
}

func (l *losses) observeTopic(g *group, t *topic) {
	var overtaken, lost int64
	isRead := false
	isComplete := !t.Unreadable && !g.OffsetsUnknown
	isRestarted := false
	for i := range t.partitions {
		p := &t.partitions[i]
		if !p.isReadable {
			isComplete = false
			continue
		}
		if n := p.Start.Int() - g.firstUnread(t, p); n > 0 && t.isLimited(p) {
			overtaken += n
			isFirstSight := !p.history.deleted.counted.Known()
			isRestarted = isRestarted || isFirstSight && g.mayHaveLostBeforeStart(t, p)
		}
		isRead = true
		lost += g.countLost(t, p)
	}
	if isRead {
		g.history.lost[t.Name] += int(lost)
	}
	if lost > 0 {
		l.LostAt = g.now
	}
	// A restart forgets the start of each log, but not how far retention had overtaken the group.
	if isRestarted && overtaken > t.logs.Overtaken {
		l.LostAt = g.now
	}
	if isComplete {
		t.logs.Overtaken = overtaken
	}
}

// firstUnread returns the committed offset. Right after a restart, it returns the saved one of a lagging group, which may
// have skipped the deleted messages in between.
func (g *group) firstUnread(t *topic, p *partition) int64 {
	m := g.memory
	if p.before != noCommit || !m.isLagging() {
		return p.history.lastCommit
	}
	saved := m.Logs[t.Name].Witness
	if g.now.Sub(saved.Seen) > g.maxGap() || saved.Partition != p.ID || !t.HasIdentity(saved.Topic) {
		return p.history.lastCommit
	}
	return min(saved.Offset, p.history.lastCommit)
}

// mayHaveLostBeforeStart reports whether retention may have overtaken the group while evenkeel was not running.
func (g *group) mayHaveLostBeforeStart(t *topic, p *partition) bool {
	// What was deleted before the group returned to a topic is no loss.
	if t.wasLeftover {
		return false
	}
	m := g.memory
	if m.isLagging() {
		return true
	}
	wasInUse := m.Known.Before(g.started) && m.Expected && !m.Dormant
	// A commit that only appears in a later poll belongs to a topic that the group was not consuming at the start.
	isFromStart := p.before == noCommit && !p.hasChanged
	return wasInUse && isFromStart && g.mayHaveWaited(p)
}

// mayHaveWaited reports whether the next message may be older than those of a consumer that deletes what it has read.
func (g *group) mayHaveWaited(p *partition) bool { return p.age.most > g.resolution() }

// countLost counts the unread messages that were deleted since the previous poll.
//
// Kafka Streams deletes what it has consumed, perhaps between the requests for its commits and for the start
// of the log. So commits are compared with the start that was read before them.
func (g *group) countLost(t *topic, p *partition) int64 {
	d := &p.history.deleted
	if !d.start.Known() {
		*d = deleted{start: p.Start, counted: p.Start}
	}
	committed := p.history.lastCommit
	start := d.start
	// What is in the log now was not deleted. A topic without an ID may have been recreated unnoticed.
	if p.Start.Before(start) {
		start = p.Start
	}
	// Since the previous poll, a lagging or slow group may have continued at the start of the log. After a gap in the
	// observations, it may as well have read everything.
	isRecent := g.observations > 1 && p.history.commits[g.previousSlot()] >= 0
	wasJustRead := isRecent || p.wasReadInSlot
	if wasJustRead && p.before < p.Start.Int() && g.maySkip(t, p) && t.isLimited(p) {
		committed = p.before
		start = p.Start
	}
	// The start from before a gap is outdated, and the group may skip the deleted messages before the next poll.
	if !isRecent && g.mayHaveWaited(p) && t.isLimited(p) {
		start = p.Start
	}
	// This commit was read again after the start.
	if p.commit.IsOvertaken {
		start = p.Start
	}
	n := max(start.Int()-max(committed, d.counted.Int()), 0)
	*d = deleted{start: p.Start, counted: start}
	return n
}

// maySkip reports whether the group is so far behind that retention may overtake it between two polls.
func (g *group) maySkip(t *topic, p *partition) bool {
	// A commit that is still the same was not just about to change when the previous start of the log was read.
	isSettled := p.history.lastCommit == p.before || p.gap > g.resolution()
	wasOvertaken := isSettled && p.before < p.history.deleted.start.Int()
	if wasOvertaken || g.memory.isLagging() || p.byPolls == &ruleSlow {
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
