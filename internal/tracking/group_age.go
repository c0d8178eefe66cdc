package tracking

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// oldestMessage is what is known about the oldest unread message of a partition, or of a whole group.
type oldestMessage struct {
	// age is the highest age that is known.
	age cluster.Age
	// atLeast is for how long evenkeel has seen a message wait whose age is not known.
	atLeast time.Duration
	// lowerBound is how old a message is at least whose age is still being looked up.
	lowerBound time.Duration
	// isUnknown is true if the age is not known in some partition.
	isUnknown bool
	// isPending is true if messages may wait whose age is not known yet.
	isPending bool
	// mayBeInvisible is true if records wait that consumers may skip, such as transaction markers.
	mayBeInvisible bool
	// isAgeless is true if messages wait whose age cannot be known, and isRead if the group has just read some of them.
	isAgeless bool
	isRead    bool
}

// add adds another partition.
func (o *oldestMessage) add(other oldestMessage) {
	if other.age.Duration() > o.age.Duration() {
		o.age = other.age
	}
	o.atLeast = max(o.atLeast, other.atLeast)
	o.lowerBound = max(o.lowerBound, other.lowerBound)
	o.isUnknown = o.isUnknown || other.isUnknown
	o.isPending = o.isPending || other.isPending
	o.mayBeInvisible = o.mayBeInvisible || other.mayBeInvisible
	o.isAgeless = o.isAgeless || other.isAgeless
	o.isRead = o.isRead || other.isRead
}

// waited returns the age of the oldest message that is known to wait. It is unknown if another one may have missed
// the objective.
func (e *groupEvaluator) waited() cluster.Age {
	age := e.oldest.age.Duration()
	if e.oldest.atLeast > 0 {
		age = max(age, e.oldest.atLeast)
	}
	switch {
	case e.group.OffsetsUnknown:
		return cluster.UnknownAge
	case e.oldest.isAgeless:
		return e.waitedAtLeast(age)
	case age > e.group.MaxLag:
		return cluster.AgeOf(age)
	case e.oldest.isPending:
		return cluster.UnknownAge
	case !e.oldest.mayBeInvisible:
		return cluster.AgeOf(age)
	case e.memory.LastCause.Status == cluster.StatusBlocked && e.members > 0:
		// The transaction for which the members waited has ended, and they skip it if it was aborted.
		return cluster.AgeOf(max(age, 0))
	case e.memory.LateSince.After(e.memory.CommitsChanged):
		// The group has read nothing since it became late, so these may be the messages that made it late.
		return cluster.UnknownAge
	default:
		return cluster.AgeOf(max(age, 0))
	}
}

// waitedAtLeast returns for how long evenkeel has seen a message wait that has no write time. The message is older
// than that, so a short time is no evidence that a group has caught up.
func (e *groupEvaluator) waitedAtLeast(known time.Duration) cluster.Age {
	m := e.memory
	if m.Oldest.IsZero() || e.oldest.isRead {
		m.Oldest = e.now
	}
	// An age of 0 would mean that nothing waits.
	age := max(e.now.Sub(m.Oldest), known, time.Nanosecond)
	isBehind := !m.Wait.Start.IsZero() || !m.LateSince.IsZero()
	if age <= e.group.MaxLag && isBehind {
		return cluster.UnknownAge
	}
	return cluster.AgeOf(age)
}

// findOldest returns the oldest unread message of a partition, whose window is filled. Next is its offset.
func (e *groupEvaluator) findOldest(p cluster.PartitionName, l *log, next int64) oldestMessage {
	w := &e.window
	if w.last().committed > w.last().end {
		return oldestMessage{isUnknown: true, isAgeless: true}
	}
	if w.last().lag() == 0 {
		return oldestMessage{age: cluster.AgeOf(0)}
	}
	w.writtenApart = w.mayStopAtMarkers && l.isWrittenApart(next)
	// After a restart, the last stable offset may yet show that a transaction blocks the group.
	invisible := oldestMessage{isUnknown: true, mayBeInvisible: true, isPending: !w.lastStable.Known() && !w.committed()}
	if w.mayBeInvisible() {
		return invisible
	}
	age := e.lagTime(p, l, next)
	switch {
	case !age.Known() && l.hasNoTimestamps(e.now):
		return oldestMessage{isUnknown: true, isAgeless: true, atLeast: l.leastAge(next, e.now)}
	case !age.Known():
		pending := oldestMessage{isUnknown: true, isPending: true}
		// The age of an aborted transaction says nothing about the group.
		if !w.mayStopAtMarkers || w.writtenApart {
			pending.lowerBound = l.leastAge(next, e.now)
		}
		return pending
	case w.mayStopAtMarkers && e.mayBeAborted(p, l, next):
		return invisible
	default:
		return oldestMessage{age: age}
	}
}

// mayBeAborted reports whether one aborted transaction may have written all messages from an offset on.
func (e *groupEvaluator) mayBeAborted(p cluster.PartitionName, l *log, offset int64) bool {
	atOnce, lookup := l.mayBeWrittenAtOnce(offset, e.now)
	e.window.writtenAtOnce = atOnce
	if !e.window.mayBeInvisible() {
		return false
	}
	if !lookup.IsZero() {
		e.lookUp(p, lookup)
	}
	return true
}

// lagTime returns the age of the message at an offset. If it is unknown, lagTime requests a lookup from the next poll.
func (e *groupEvaluator) lagTime(p cluster.PartitionName, l *log, offset int64) cluster.Age {
	if at, known := l.writeTime(offset, e.now, e.resolution); known {
		// If the clock was set back, the age is negative and so unknown.
		return cluster.AgeOf(e.now.Sub(at))
	}
	if at, needed := l.nextLookup(offset, e.now, e.resolution); needed {
		e.lookUp(p, at)
	}
	return cluster.UnknownAge
}

// lookupPriority decides which group gets the one lookup that a log has in each poll.
type lookupPriority int8

const (
	priorityRetired lookupPriority = iota
	priorityUnseen
	priorityConsumed
	priorityDeclared
)

// lookUp requests a lookup from the next poll. An age takes several lookups, so retired groups must not go first.
func (e *groupEvaluator) lookUp(p cluster.PartitionName, at time.Time) {
	priority := priorityUnseen
	switch {
	case e.isDeclared():
		priority = priorityDeclared
	case e.memory.hasConsumed(p.Topic):
		priority = priorityConsumed
	case e.memory.Dormant, e.isLeftover(p.Topic):
		priority = priorityRetired
	}
	if other, exists := e.priorities[p]; !exists || priority > other {
		e.priorities[p] = priority
		request(e.lookups.Since, p.Topic, p.Partition, at)
	}
}
