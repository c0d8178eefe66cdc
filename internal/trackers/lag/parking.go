package lag

import (
	"slices"
	"time"
)

// parkAfter is how long an unused group must have been inactive before it is parked.
const parkAfter = time.Hour

// maxTestLookups limits the tests of logs in one poll. Each log needs only one, and loses history until it has had it.
const maxTestLookups = 2000

// testMarks is how many recent marks a log needs to show that the timestamp found by its test is wrong.
const testMarks = 8

// isParked reports whether the offsets of a group in a topic are expected to stay where they are. The log history after
// them may be dropped, because it can take more memory than everything else. Lookups bring it back if it is needed.
func (g *group) isParked(t *topic) bool {
	if g.isDeclared() {
		return false
	}
	if t.isLeftover {
		return true
	}
	return g.Abandoned && g.now.Sub(g.memory.lastActive()) > parkAfter
}

// park sets which topics of the group are parked. It asks once for a recent timestamp in each of their logs, to find
// those whose history lookups could not bring back.
func (g *group) park() {
	for i := range g.topics {
		t := &g.topics[i]
		t.history.isParked = g.isParked(t)
		// The tests must not crowd out the lookups for ages, since a poll makes only so many.
		if !t.history.isParked || !g.logs.isThinned || g.isSearchingAges {
			continue
		}
		// The next poll must still have the marks to check the response.
		at := g.now.Add(-3 * g.interval).Truncate(time.Millisecond)
		for j := range t.partitions {
			p := &t.partitions[j]
			hasAge := p.age.estimate.Duration() > 2*g.resolution()
			if hasAge && !p.log.isTested && p.log.canCheck(at, g.resolution()) && g.testLookups < maxTestLookups {
				g.testLookups++
				g.lookups.Since[t.Name] = put(g.lookups.Since[t.Name], p.ID, at)
			}
		}
	}
}

// canCheck reports whether the recent marks would contradict a wrong response to a lookup of a timestamp.
func (t *timeline) canCheck(at time.Time, resolution time.Duration) bool {
	if len(t.marks) < testMarks {
		return false
	}
	oldest := t.marks[len(t.marks)-testMarks]
	return oldest.isOwn() && at.Add(-resolution).UnixMilli() > oldest.seen
}

// thin drops the history after parked offsets, unless there is so little of it that the state file has room for it.
// evenkeel's own observations are more reliable than the timestamps that replace them.
func (l *logs) thin() {
	var parked []*log
	for _, t := range l.topics {
		for i := range t.partitions {
			if p := &t.partitions[i]; p.parked >= 0 && p.indexAbove(p.parked) < len(p.marks) {
				parked = append(parked, p)
			}
		}
	}
	l.isThinned = len(parked) > l.maxParked
	if !l.isThinned {
		return
	}
	for _, p := range parked {
		p.dropParked()
	}
}

// dropParked removes the marks between the offsets of the parked groups and those of all others. It keeps the marks up
// to the first that evenkeel has seen itself, and the last two. A log in which a lookup has ever failed keeps all.
func (l *log) dropParked() {
	if l.hasFailedLookups {
		return
	}
	from := l.indexAbove(l.parked)
	to := min(l.indexAbove(l.followed)-1, len(l.marks)-2)
	// Until lookups have proved to work, the log only stops growing.
	if !l.isTested {
		to = min(to, len(l.marks)-testMarks, from+3)
	}
	if from >= to {
		return
	}
	kept := l.marks[:from+1]
	if own := slices.IndexFunc(l.marks[from:to], mark.isOwn); own > 0 {
		kept = append(kept, l.marks[from+own])
	}
	l.marks = append(kept, l.marks[to:]...)
	// The next poll needs room for one more mark.
	if room := len(l.marks) + 1; cap(l.marks) > room {
		l.marks = append(make([]mark, 0, room), l.marks...)
	}
}
