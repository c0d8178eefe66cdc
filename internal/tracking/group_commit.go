package tracking

import (
	"cmp"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// evaluatedTopic is a topic in which the current group has offsets.
type evaluatedTopic struct {
	*cluster.Topic
	offsets *cluster.GroupOffsets
	history *topicHistory
	logs    GroupLogs
	// isAbandoned is true if the group was never seen to consume the topic, so that it does not count.
	isAbandoned bool
	// isExpected is true if somebody needs to know that the group loses messages of the topic.
	isExpected bool
	// isUnread is true if the members of the group have gone on without the topic.
	isUnread bool
}

// evaluateCommit sets the LagTime and the Verdict of a commit, and adds them to those of the group.
func (e *groupEvaluator) evaluateCommit(t *evaluatedTopic, c *cluster.Commit) {
	p := t.Partition(c.Partition)
	if p == nil || !isTracked(t.Topic, p.ID) {
		return
	}
	h := t.history.partition(p.ID)
	before := h.lastCommit
	gap := h.sinceCommit(e.now)
	hasChanged := e.recordCommit(t, p, c)
	e.window = window{members: e.members, lastStable: p.Stable}
	if t.isAbandoned || t.isUnread {
		e.window.members = 0
	}
	oldest := oldestMessage{isUnknown: true, isPending: true}
	if c.Offset.Known() && p.Start.Known() && p.End.Known() && h.commits[e.slot] >= 0 {
		oldest = e.observePartition(t, p)
		e.countLost(t, p, before, oldest.age)
		if hasChanged {
			e.recordCheckpoint(t, p.ID, gap)
		}
	}
	if hasChanged {
		keepsUp := oldest.age.Known() && oldest.age.Duration() <= checkpointPolls*e.interval
		h.usual.observe(h.lastCommit-before, gap, keepsUp)
	}
	c.LagTime = oldest.age
	if t.isAbandoned {
		return
	}
	if hasChanged && h.lastCommit < before {
		e.hasRewound = true
	}
	oldest.isRead = oldest.isAgeless && hasChanged
	e.oldest.add(oldest)
	e.window.missesObjective = e.group.MaxLag > 0 && oldest.age.Duration() > e.group.MaxLag
	// The age limits the time, in case the group has committed while evenkeel did not run.
	e.window.withoutCommit = min(h.sinceCommit(e.now), max(oldest.age.Duration(), oldest.atLeast))
	r := e.window.matchRule()
	byPolls := r.status
	if points := t.history.checkpoints[p.ID]; !t.isUnread && e.isBetweenCommits(points, h.sinceCommit(e.now), oldest.age) {
		r = e.matchCheckpoints(r, points, oldest)
	}
	if r == &ruleSlow {
		e.addRates(h.usual, t.history.checkpoints[p.ID])
	}
	c.Verdict = r.status
	e.addRule(r, cluster.PartitionName{Topic: t.Name, Partition: p.ID})
	e.forecast(t, c, oldest, byPolls.IsStuck())
}

// recordCommit adds a commit to the history, and reports whether it has changed.
func (e *groupEvaluator) recordCommit(t *evaluatedTopic, p *cluster.Partition, c *cluster.Commit) bool {
	h := t.history.partition(p.ID)
	hasChanged := h.record(e.slot, c.Offset)
	if t.offsets.ShareLags != nil {
		hasChanged = t.history.recordShared(p.ID, e.slot, c.Offset, shareLag(t.offsets, p)) || hasChanged
	}
	if h.changed == 0 {
		h.changed = cmp.Or(e.memory.CommitsChanged, e.memory.Known).Unix()
	}
	if !hasChanged || !e.history.known {
		return false
	}
	h.changed = e.now.Unix()
	e.memory.observeActivity(e.now)
	e.memory.CommitsChanged = e.now
	e.memory.setConsumed(t.Name)
	return true
}

// observePartition fills the window for a partition whose offsets are known, and returns its oldest unread message.
func (e *groupEvaluator) observePartition(t *evaluatedTopic, p *cluster.Partition) oldestMessage {
	l := &e.logs[t.Name].logs[p.ID]
	e.fillWindow(t.history.partition(p.ID), t.history.shared[p.ID], l)
	last := e.window.last()
	next := max(last.committed, last.start)
	if t.offsets.ShareLags != nil {
		// The oldest of N messages that are not processed is at most N before the end.
		next = p.End.Int() - last.lag()
	}
	if e.hasTransactions {
		t.logs.observeEnd(p.ID, &e.window)
		e.window.mayStopAtMarkers = !t.logs.hasReachedEnd(p.ID)
	}
	if e.hasTransactions && last.lag() > 0 && e.window.isPausing() {
		request(e.lookups.LastStable, t.Name, p.ID, true)
	}
	return e.findOldest(cluster.PartitionName{Topic: t.Name, Partition: p.ID}, l, next)
}

// countLost counts the messages that were deleted before the group consumed them. Before is the previous commit.
func (e *groupEvaluator) countLost(t *evaluatedTopic, p *cluster.Partition, before int64, age cluster.Age) {
	if !t.isExpected || t.offsets.ShareLags != nil {
		return
	}
	h := t.history.partition(p.ID)
	committed := h.lastCommit
	// A restart forgets the start of the log, but not that a loss was due.
	if !h.start.Known() && committed < p.Start.Int() && e.isFirstLossDue(t.Name) {
		e.memory.LostAt = e.now
	}
	// Since the previous poll, a late or slow group may have continued at the start of the log. After a gap in the
	// observations, it may as well have read everything.
	isRecent := e.observations > 1 && h.commits[e.previousSlot()] >= 0
	if isRecent && before < p.Start.Int() && e.maySkip(t, age) && t.isLimited(p) {
		committed = before
		h.start = p.Start
	}
	n := h.countDeleted(committed, p.Start, t.history.wasExpected)
	e.history.lost[t.Name] += n
	if n > 0 {
		e.memory.LostAt = e.now
	}
}

// maySkip reports whether the group is so far behind that retention may overtake it between two polls.
func (e *groupEvaluator) maySkip(t *evaluatedTopic, age cluster.Age) bool {
	return !e.memory.LateSince.IsZero() || e.window.matchRule() == &ruleSlow || e.staysNearRetention(t, age)
}

// staysNearRetention reports whether the unread messages take half of the retention, and the group has not just started
// with them. Its status does not show that, because skipping deleted messages looks like progress.
func (e *groupEvaluator) staysNearRetention(t *evaluatedTopic, age cluster.Age) bool {
	if w := &e.window; !w.isFull() || w.caughtUp() || w.rewound() {
		return false
	}
	return e.isNearRetention(t, age)
}

func (e *groupEvaluator) isNearRetention(t *evaluatedTopic, age cluster.Age) bool {
	retention, _ := e.retention(t, age)
	return retention > 0 && age.Duration() >= retention/2
}

// isLimited reports whether retention may move the start of a log. Otherwise its consumers delete what they have read.
func (t *evaluatedTopic) isLimited(p *cluster.Partition) bool {
	limit := t.logs.maxMessages(t.Topic)
	// The size of a message is only an average.
	isFull := limit > 0 && float64(p.End.Int()-p.Start.Int()) >= 0.9*limit
	return isFull || t.Settings.MaxAge() > 0
}

// isFirstLossDue reports whether the forecast for a topic has passed, and the group has lost nothing since it is late.
func (e *groupEvaluator) isFirstLossDue(topic string) bool {
	m := e.memory
	due, exists := m.ExpectedLoss[topic]
	return exists && !due.After(e.now) && m.LostAt.Before(m.LateSince)
}

// fillWindow sets the points of the window to the latest observations without a gap.
func (e *groupEvaluator) fillWindow(h *partitionHistory, shared *sharedHistory, l *log) {
	point := func(slot int) point {
		p := point{at: e.times[slot], committed: h.commits[slot], start: l.starts[slot], end: l.ends[slot]}
		if shared != nil {
			p.start = p.committed
			p.end = p.committed + shared.lags[slot]
		}
		return p
	}
	oldest := e.observations - 1
	if last := point(e.slot); last.end == last.committed {
		oldest = 0 // no lag, so earlier observations do not matter
	}
	points := e.points[:0]
	for age := oldest; age >= 0; age-- {
		slot := (e.slot - age + windowSlots) % windowSlots
		if h.commits[slot] < 0 || l.ends[slot] < 0 {
			points = points[:0]
			continue
		}
		points = append(points, point(slot))
	}
	e.window.points = points
	e.points = points
}
