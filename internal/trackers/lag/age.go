package lag

import (
	"math"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// unbounded is the upper bound for an age about which nothing is known.
const unbounded = time.Duration(math.MaxInt64)

// age is what is known about the age of the oldest unread message of a partition, or of a whole group.
type age struct {
	least, most time.Duration
	// lostWait is the part of least that the group has waited for a message that a truncation has since replaced.
	lostWait time.Duration
	// estimate is only known if the timeline is precise.
	estimate cluster.Age
	// hint is a lower bound that relies on the producers' timestamps. It only helps to find retired groups.
	hint time.Duration
	// confirmed is the highest lower bound that comes from a log with current timestamps.
	confirmed time.Duration
	// mayBeInvisible is true if records wait that consumers may skip, such as transaction markers.
	mayBeInvisible bool
	// skipsRecords is true if the age leaves out older records, which may be transaction markers or already finished.
	skipsRecords bool
}

// ofMessage returns the lower bound for the age of the message that is in the log now, which is what retention applies to.
func (a age) ofMessage() time.Duration { return a.least - a.lostWait }

func (a age) isPrecise() bool { return a.most-a.least <= a.most/10 }

// mayBeBlocked reports whether the records that look like transaction markers may be messages behind an open transaction.
func (a age) mayBeBlocked() bool { return a.mayBeInvisible && a.most == unbounded }

// addAge adds the age of a message in a topic to that of the group.
func (g *group) addAge(t *topic, a age) {
	ofMessage := max(g.age.ofMessage(), a.ofMessage()-t.retryDelay)
	if least := a.least - t.retryDelay; least > g.age.least {
		g.age.least = least
		g.RetryDelay = t.retryDelay
	}
	g.age.lostWait = g.age.least - ofMessage
	if a.most != unbounded {
		a.most -= t.retryDelay
	}
	g.age.most = max(g.age.most, a.most)
	g.age.confirmed = max(g.age.confirmed, a.confirmed-t.retryDelay)
	g.age.hint = max(g.age.hint, a.hint-t.retryDelay)
	g.age.mayBeInvisible = g.age.mayBeInvisible || a.mayBeInvisible
}

// waiting says that a group has had work at a committed offset since a time in milliseconds, unless that is 0.
type waiting struct {
	offset, since int64
	// beganAhead is true if the wait began beyond the end of the log. It ends once the log has reached the offset.
	beganAhead bool
}

// Witness is the waiting of the partition that has waited longest in a topic, so that it survives a restart.
type Witness struct {
	// Topic is the identity of the topic.
	Topic     string    `json:"topic"`
	Partition int32     `json:"partition"`
	Offset    int64     `json:"offset"`
	Since     time.Time `json:"since"`
	// At is when evenkeel first saw the group at the offset.
	At time.Time `json:"at"`
	// Seen is when evenkeel last saw it there, or zero if that is unknown.
	Seen time.Time `json:"seen,omitzero"`
}

// lagTime is the lag in seconds of some partitions.
type lagTime struct {
	// highest is the highest age that is known.
	highest cluster.Age
	// isPartial is true if the age in some partition is unknown. Messages have waited there for at least waited.
	isPartial bool
	waited    time.Duration
}

func (l *lagTime) add(other lagTime) {
	l.highest = cluster.AgeOf(max(l.highest.Duration(), other.highest.Duration()))
	l.isPartial = l.isPartial || other.isPartial
	l.waited = max(l.waited, other.waited)
}

// value returns the highest age that is known, unless that would understate the lag.
func (l *lagTime) value() cluster.Age {
	highest := l.highest.Duration()
	// Partitions without lag say nothing about the others.
	if l.isPartial && highest == 0 {
		return cluster.UnknownAge
	}
	if l.waited > highest+highest/10 {
		return cluster.UnknownAge
	}
	return l.highest
}

// lagTime returns the lag in seconds of a partition that has been measured.
func (p *partition) lagTime(now time.Time) lagTime {
	if p.age.estimate.Known() {
		return lagTime{highest: p.age.estimate, isPartial: p.age.skipsRecords}
	}
	// The message for which the group was waiting keeps aging until a poll shows otherwise.
	isUnchecked := !p.isReadable || p.age.mayBeBlocked()
	if _, latest, ok := p.log.writeTimeBounds(p.history.lastCommit); ok && isUnchecked {
		return lagTime{isPartial: true, waited: ageAt(now, latest)}
	}
	return lagTime{isPartial: true, waited: p.age.least}
}

// measureAge sets the age of each partition and of the group, and the lag in seconds.
func (g *group) measureAge() {
	all := lagTime{isPartial: g.OffsetsUnknown}
	hasPartitions := false
	for i := range g.topics {
		t := &g.topics[i]
		g.measureTopic(t)
		if t.isLeftover {
			continue
		}
		// In a partition without a commit, only new messages count, because a consumer may start at the end.
		hasArrivals := len(g.memory.Arrived[t.Name]) > 0
		hasPartitions = hasPartitions || hasArrivals || len(t.partitions)+len(t.offsets.Uncommitted) > 0
		own := lagTime{isPartial: t.Unreadable || hasArrivals}
		for j := range t.partitions {
			p := &t.partitions[j]
			g.addAge(t, p.age)
			own.add(p.lagTime(g.now))
		}
		if t.Unreadable {
			g.age.most = unbounded
		}
		if t.expectsCommits && hasArrivals {
			waited := g.longestUncommitted(t)
			g.addAge(t, age{least: waited, most: waited})
			own.add(lagTime{highest: cluster.AgeOf(waited)})
		}
		t.offsets.LagTime = own.value()
		all.add(own)
	}
	g.LagTime = all.value()
	g.IsLagTimePartial = all.isPartial && g.LagTime.Known()
	if g.OffsetsUnknown || !hasPartitions || g.mayHideMessages() {
		g.age.most = unbounded
	}
}

// mayHideMessages reports whether what looks like transaction markers may be the messages that made the group lag.
func (g *group) mayHideMessages() bool {
	m := g.memory
	// The transaction for which the members waited has ended, and they skip it if it was aborted.
	wasBlocked := m.LastCause.Status == cluster.StatusBlocked && g.members > 0
	return g.age.mayBeInvisible && !wasBlocked && m.LateSince.After(m.CommitsChanged)
}

// measureTopic sets the age of each partition, and chooses the witness. That stays while its partition cannot be read.
func (g *group) measureTopic(t *topic) {
	saved := t.logs.Witness
	if !t.HasIdentity(saved.Topic) {
		saved = Witness{}
	}
	var longest Witness
	if t.Unreadable || g.OffsetsUnknown {
		longest = saved
	}
	for i := range t.partitions {
		p := &t.partitions[i]
		wasWitness := p.ID == saved.Partition && !saved.Since.IsZero()
		if wasWitness && p.history.waiting.since == 0 {
			p.history.waiting = waiting{offset: saved.Offset, since: saved.Since.UnixMilli()}
		}
		// A wait that the state file has kept does not rest on these timestamps.
		if p.log.wasMisdated && !g.hasSavedVerdict() {
			p.history.waiting = waiting{}
			g.wasMisdated = true
		}
		p.age = g.measurePartition(t, p)
		p.commit.LagTime = p.age.estimate
		// A group that has just committed needs no witness, which keeps the state file small.
		w := p.history.waiting
		if w.since == 0 || p.hasChanged {
			continue
		}
		if since := time.UnixMilli(w.since); longest.Since.IsZero() || since.Before(longest.Since) {
			longest = Witness{Topic: t.Identity(), Partition: p.ID, Offset: w.offset, Since: since, At: g.now}
			if wasWitness && w.offset == saved.Offset {
				longest.At = saved.At
			}
			if p.commit.Offset == cluster.OffsetAt(w.offset) {
				longest.Seen = g.now
			}
		}
	}
	t.logs.Witness = Witness{}
	if !longest.Since.IsZero() && !t.isLeftover && g.disuse() == inUse {
		t.logs.Witness = longest
	}
}

func (g *group) measurePartition(t *topic, p *partition) age {
	if !p.isReadable {
		return age{least: g.waitInUnreadable(t, p), most: unbounded}
	}
	// Only the rare cases with transaction markers need the whole window.
	w := g.fillLatest(t, p, 2)
	last := w.last()
	if g.hasTransactions {
		g.observeMarkers(t, p)
	}
	switch {
	case last.committed > last.end:
		if wait := &p.history.waiting; wait.since == 0 || wait.offset != last.committed {
			*wait = waiting{offset: last.committed, since: g.now.UnixMilli(), beganAhead: true}
		}
		return age{least: p.history.waiting.raise(last.committed, 0, g.now), most: unbounded}
	case last.lag() == 0:
		p.history.waiting = waiting{}
		return age{estimate: cluster.AgeOf(0)}
	case p.history.waiting.beganAhead:
		p.history.waiting = waiting{}
	}
	next := oldestUnread(t.history, t.offsets, p.commit.Offset, p.Partition)
	w.writtenApart = w.mayStopAtMarkers && p.log.isWrittenApart(next, g.longestTransaction())
	if w.mayBeInvisible() {
		return invisibleAge(g.fillWindow(t, p))
	}
	a := g.ageOf(p, next)
	a.hint = a.estimate.Duration()
	switch {
	case !w.mayStopAtMarkers, w.writtenApart:
		if _, latest, ok := p.log.writeTimeBounds(next); ok {
			a.hint = max(a.hint, ageAt(g.now, latest))
		}
	case a.estimate.Known():
		w.writtenAtOnce = p.log.mayBeWrittenAtOnce(next, g.now)
		if w.mayBeInvisible() {
			return invisibleAge(g.fillWindow(t, p))
		}
	}
	a = g.skipMarkers(p, next, a)
	byTimeline := max(a.least, a.estimate.Duration())
	a.least = p.history.waiting.raise(last.committed, byTimeline, g.now)
	// After an unclean election, the message at the offset may be older or younger than the timeline says.
	if next == last.committed && a.least-a.estimate.Duration() > max(g.resolution(), a.estimate.Duration()/10) {
		isYounger := a.estimate.Known() || a.most < a.least
		// Without a loss, a younger message only shows that a clock is wrong.
		if isYounger && next < p.log.lostEnd {
			a.lostWait = a.least - byTimeline
			a.most = a.least
		}
		a.estimate = cluster.UnknownAge
	}
	if a.estimate.Known() || a.most < a.least {
		a.most = a.least
	}
	// A lagging share group may still be holding the message at its start offset, which a new process has yet to find out.
	if start := max(p.commit.Offset.Int(), p.Start.Int()); w.isShared && start < next && g.memory.isLagging() {
		_, a.most = p.log.observedAge(start, g.now)
		a.most = max(a.most, a.least)
		a.skipsRecords = true
	}
	if p.log.hasCurrentTimestamps {
		a.confirmed = a.least
	}
	return a
}

// waitInUnreadable returns how long a strict group has been at an offset where it had work when the log was last read.
// Other groups do not alert while a partition is offline.
func (g *group) waitInUnreadable(t *topic, p *partition) time.Duration {
	wait := p.history.waiting
	if !g.Strict || wait.since == 0 || p.commit.Offset != cluster.OffsetAt(wait.offset) {
		return 0
	}
	// The work may have been transaction markers.
	if g.hasTransactions && !t.logs.hasReachedEnd(p.ID) {
		return 0
	}
	return ageAt(g.now, wait.since)
}

// ageOf returns what the history of a log shows about the age of the record at an offset.
func (g *group) ageOf(p *partition, offset int64) (a age) {
	if written, isPrecise := p.log.writeTime(offset, g.now, g.resolution()); isPrecise {
		// If the clock was set back, the age is negative and so unknown.
		a.estimate = cluster.AgeOf(ageAt(g.now, written.UnixMilli()))
	}
	a.least, a.most = p.log.observedAge(offset, g.now)
	return a
}

// skipMarkers replaces the age of the next record with that of the messages after a pause in the log, if the group may
// have rested before transaction markers during that pause.
func (g *group) skipMarkers(p *partition, next int64, a age) age {
	if !p.window.mayStopAtMarkers || next != p.window.last().committed {
		return a
	}
	pause, found := p.log.pauseAfterMarkers(next)
	if !found {
		return a
	}
	// Nothing suggests markers if the group was never seen to commit, and short pauses are usual in a quiet topic.
	if g.memory.CommitsChanged.IsZero() && pause.last-pause.first < maxOpenTransaction.Milliseconds() {
		return a
	}
	// New messages do not resolve an alert for the records before them, which an open transaction may be blocking.
	if m := g.memory; m.isLagging() && m.Oldest.UnixMilli() <= pause.first+g.resolution().Milliseconds() {
		return a
	}
	if wait := &p.history.waiting; wait.since < pause.last-g.resolution().Milliseconds() {
		*wait = waiting{}
	}
	after := g.ageOf(p, pause.end)
	after.hint = a.hint
	after.skipsRecords = true
	return after
}

// oldestUnread returns the offset of the oldest message that a group has not read, if that is before the end of the log.
// The history may be nil.
func oldestUnread(h *topicHistory, offsets *cluster.GroupOffsets, committed cluster.Offset, p *cluster.Partition) int64 {
	if offsets.ShareLags != nil && !h.holdsStart(p.ID, committed) {
		// The oldest of N messages that are not processed is at most N before the end.
		return p.End.Int() - shareLag(offsets, p)
	}
	return max(committed.Int(), p.Start.Int())
}

// longestTransaction returns how far apart unread records may have been written, and still pass as transaction markers.
// A group without any sign of running consumers is more likely to have stopped than to be resting before markers.
func (g *group) longestTransaction() time.Duration {
	commitsWithoutMembers := g.Protocol == "" && !g.memory.CommitsChanged.IsZero()
	if g.members == 0 && !commitsWithoutMembers {
		return maxTransaction
	}
	return maxOpenTransaction
}

// raise returns the highest lower bound for the age of the message at an offset, given another one.
func (w *waiting) raise(offset int64, least time.Duration, now time.Time) time.Duration {
	since := (now.UnixNano() - int64(least)) / int64(time.Millisecond)
	if w.since == 0 || w.offset != offset || since < w.since {
		*w = waiting{offset: offset, since: since}
	}
	return max(ageAt(now, w.since), least)
}

func invisibleAge(w *window) age {
	// After a restart, the last stable offset may yet show that a transaction blocks the group.
	if !w.lastStable.Known() && !w.committed() {
		return age{mayBeInvisible: true, most: unbounded}
	}
	return age{mayBeInvisible: true}
}

// observeMarkers records whether the group commits the very end of a log, so that it meets no transaction markers there
// or commits past them. That changes if the producers begin to use transactions.
func (g *group) observeMarkers(t *topic, p *partition) {
	w := &p.window
	l := &t.logs
	hasChanged := w.last().committed == w.last().end
	if l.hasReachedEnd(p.ID) {
		hasChanged = w.last().lag() == 1 && g.fillWindow(t, p).restsBeforeMarker()
	}
	if i := int(p.ID / 8); hasChanged {
		// Saved copies share the bytes, so a change replaces them.
		l.ReachedEnd = slices.Concat(l.ReachedEnd, make([]byte, max(i+1-len(l.ReachedEnd), 0)))
		l.ReachedEnd[i] ^= 1 << (p.ID % 8)
	}
	w.mayStopAtMarkers = !l.hasReachedEnd(p.ID)
	if w.last().lag() > 0 && w.isPausing() {
		g.lookups.LastStable[t.Name] = put(g.lookups.LastStable[t.Name], p.ID, true)
	}
}

func (l *GroupLogs) hasReachedEnd(id int32) bool {
	return int(id/8) < len(l.ReachedEnd) && l.ReachedEnd[id/8]&(1<<(id%8)) != 0
}

// hasSavedVerdict reports whether an earlier process has found the group to be lagging or retired.
func (g *group) hasSavedVerdict() bool {
	m := g.memory
	if m.Dormant {
		return m.Known.Before(g.started)
	}
	return m.isLagging() && m.LateSince.Before(g.started)
}
