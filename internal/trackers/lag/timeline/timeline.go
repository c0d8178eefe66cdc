// Package timeline records when each log reached which offset. That shows the age of a message without reading it. A
// [Search] dates the messages that evenkeel has not seen arrive.
package timeline

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
)

// Unbounded is the upper bound for an age about which nothing is known.
const Unbounded = time.Duration(math.MaxInt64)

// maxMarks limits the memory for one log. With an interval of 15 seconds, it is enough for
// half an hour, and for the days before with decreasing precision.
const maxMarks = 128

// minSpareMarks is how many marks a log keeps besides those around committed offsets. With many groups at different
// offsets, it therefore exceeds maxMarks, by at most two marks per group.
const minSpareMarks = maxMarks / 2

// maxSkew is the highest skew that a wrong clock or time zone explains. Older timestamps are those of replayed events,
// which may advance at any speed.
const maxSkew = 24 * time.Hour

// skew is by how much the timestamps in a log may be older than the times at which the messages were written. Mirrored
// messages and producers with a slow clock have such timestamps.
type skew struct {
	millis int64
	// isUnconfirmed is true until a lookup has found a new message with this skew.
	isUnconfirmed bool
}

func (s skew) isUnusable() bool { return s.millis > maxSkew.Milliseconds() }

// widen returns a mark from timestamps with the bounds that the skew leaves. These stay within those that are known.
func (s skew) widen(m Mark, earliest, latest int64) Mark {
	if s.millis > 0 {
		m.First = min(m.First+s.millis, latest)
		m.Last = max(m.Last, earliest)
	}
	return m
}

// timeline records when the end of a log reached which offset. The write time of a message
// is estimated from the marks before and after its offset, so no messages are read. All
// times are in milliseconds since the epoch.
type timeline struct {
	marks  []Mark // sorted by offset and time
	needed int64  // lowest offset whose write time may be needed
	// commits contains the committed offsets, sorted. It is only filled while the log is about to lose marks.
	commits            []int64
	regressedSince     int64 // when the end moved backwards; 0 if it did not
	lookupsPausedUntil int64
	uselessLookups     int8
	// lookupsInARow counts the lookups since a poll without any, and wasAsked is true if the last poll had one.
	lookupsInARow int8
	wasAsked      bool
	// LostEnd is where the log ended before it last lost messages. Lower offsets may have been reused.
	LostEnd int64
	// isTested is true if a lookup could be compared with evenkeel's own marks, or has failed.
	isTested bool
	// hasFailedLookups is true if the timestamps have ever been missing, implausible or skewed.
	hasFailedLookups bool
	// HasCurrentTimestamps is true once a lookup has found a message whose timestamp is the time of that lookup. Until
	// then, the timestamps may be the times of past events.
	HasCurrentTimestamps bool
	// WasMisdated is true in a poll that has widened the marks from wrong timestamps.
	WasMisdated bool
	skew        skew
	// seemedIdleAt is when a lookup found no recent message, or 0. A busy log with old timestamps looks the same, so
	// another lookup checks that if the log grows soon afterwards.
	seemedIdleAt int64
}

// Mark says when a log ended at an offset.
type Mark struct {
	End int64
	// All messages before End were written no later than First. All other messages were
	// written no earlier than Last.
	First, Last int64
	// seen is when evenkeel itself first saw this end, or 0 if the mark comes from a timestamp.
	seen int64
}

func (m Mark) isOwn() bool { return m.seen != 0 }

// AgeAt returns the time since a timestamp, several times as fast as [time.Time.Sub]. Producers can set any timestamp,
// so it is limited to the years in which the result cannot overflow.
func AgeAt(now time.Time, millis int64) time.Duration {
	const latest = math.MaxInt64 / int64(time.Millisecond)
	return time.Duration(now.UnixNano()) - time.Duration(min(max(millis, 0), latest))*time.Millisecond
}

// observe records the end of the log. The query was sent at sent and answered at received.
func (t *timeline) observe(end int64, sent, received time.Time, interval time.Duration) {
	if !t.wasAsked {
		t.lookupsInARow = 0
	}
	t.wasAsked = false
	sentMillis := sent.UnixMilli()
	receivedMillis := received.UnixMilli()
	n := len(t.marks)
	if n > 0 && end < t.marks[n-1].End {
		// A new leader may briefly report an older end. After an unclean election it is real.
		t.regressedSince = cmp.Or(t.regressedSince, receivedMillis)
		if receivedMillis-t.regressedSince < cluster.TruncationDelay.Milliseconds() {
			return
		}
		t.truncate(end)
		n = len(t.marks)
	}
	t.regressedSince = 0
	switch {
	case n > 0 && t.marks[n-1].End == end:
		t.marks[n-1].Last = max(t.marks[n-1].Last, sentMillis)
		t.marks[n-1].seen = cmp.Or(t.marks[n-1].seen, receivedMillis)
		return
	case n > 1 && receivedMillis-t.marks[n-2].Last < interval.Milliseconds()/2:
		t.marks = t.marks[:n-1] // polls were less than an interval apart
	}
	t.makeRoom(receivedMillis)
	t.marks = append(t.marks, Mark{End: end, First: receivedMillis, Last: sentMillis, seen: receivedMillis})
}

// truncate forgets the write times from an offset on. Earlier messages keep theirs, because a log without timestamps
// cannot report them again. A log that is shorter than at every mark may belong to a recreated topic, so it keeps none.
func (t *timeline) truncate(end int64) {
	i := t.indexAbove(end)
	if i == 0 {
		*t = timeline{needed: t.needed, LostEnd: t.LostEnd}
		return
	}
	cut := t.marks[i]
	t.marks = t.marks[:i]
	t.insert(Mark{End: end, First: cut.First, Last: cut.First, seen: cut.seen})
}

// forgetLost handles a log that was cut from oldEnd to end. The messages that reuse the lost offsets were written after
// the log was last seen with its old end.
func (t *timeline) forgetLost(end, oldEnd int64) {
	t.LostEnd = oldEnd
	if t.indexAbove(end) == len(t.marks) {
		return
	}
	var old Mark
	if i := t.indexAbove(oldEnd); i > 0 {
		old = t.marks[i-1]
	}
	t.truncate(end)
	if old.isOwn() {
		old.End = end
		t.insert(old)
	}
}

// prune removes the marks before the lowest needed offset, except for the last of them.
func (t *timeline) prune() {
	if i := t.indexAbove(t.needed); i > 1 {
		t.marks = slices.Delete(t.marks, 0, i-1)
	}
	t.forgetSkew()
}

func (t *timeline) indexAbove(offset int64) int {
	return sort.Search(len(t.marks), func(i int) bool { return t.marks[i].End > offset })
}

// WriteTimeBounds returns the earliest and latest possible write time of the message at an
// offset. The earliest is math.MinInt64 if it is unknown. Ok is false if the log is not
// known to contain the message.
func (t *timeline) WriteTimeBounds(offset int64) (earliest, latest int64, ok bool) {
	i := t.indexAbove(offset)
	if i == len(t.marks) {
		return 0, 0, false
	}
	earliest = math.MinInt64
	latest = t.marks[i].First
	if i > 0 {
		earliest = t.marks[i-1].Last
	}
	return earliest, latest, true
}

// ObservedAge returns the bounds for the age of the message at an offset that follow from evenkeel's own polls.
func (t *timeline) ObservedAge(offset int64, now time.Time) (least, most time.Duration) {
	i := t.indexAbove(offset)
	if j := slices.IndexFunc(t.marks[i:], Mark.isOwn); j >= 0 {
		least = max(AgeAt(now, t.marks[i+j].seen), 0)
	}
	for _, m := range slices.Backward(t.marks[:i]) {
		// A time in the future means that the clock was set back.
		if m.isOwn() && m.Last <= now.UnixMilli() {
			return least, AgeAt(now, m.Last)
		}
	}
	return least, Unbounded
}

// WriteTime estimates the write time of the message at an offset by interpolation. It is zero unless both bounds are
// known.
func (t *timeline) WriteTime(offset int64, now time.Time, resolution time.Duration) (at time.Time, isPrecise bool) {
	earliest, latest, ok := t.WriteTimeBounds(offset)
	if !ok || earliest == math.MinInt64 || earliest > latest+resolution.Milliseconds() {
		return time.Time{}, false
	}
	i := t.indexAbove(offset)
	before := t.marks[i-1].End
	after := t.marks[i].End
	fraction := (float64(offset-before) + 0.5) / float64(after-before)
	at = time.UnixMilli(earliest + int64(fraction*float64(max(latest-earliest, 0))))
	return at, areBoundsPrecise(earliest, latest, now, resolution)
}

// areBoundsPrecise reports whether the bounds differ by at most the resolution or 10% of the age.
func areBoundsPrecise(earliest, latest int64, now time.Time, resolution time.Duration) bool {
	age := now.UnixMilli() - earliest
	return latest-earliest <= max(resolution.Milliseconds(), age/10)
}

// MaxTransaction is how long a transaction lasts at most, unless the producer has another transaction.timeout.ms.
const MaxTransaction = time.Minute

// MayBeWrittenAtOnce reports whether one transaction may have written all messages from an offset on.
func (t *timeline) MayBeWrittenAtOnce(offset int64, now time.Time) bool {
	first, _, _ := t.WriteTimeBounds(offset)
	last, _, _ := t.WriteTimeBounds(t.marks[len(t.marks)-1].End - 1)
	return last <= first+max(MaxTransaction.Milliseconds(), (now.UnixMilli()-first)/10)
}

// MaxOpenTransaction is how long brokers let a transaction last by default (transaction.max.timeout.ms).
const MaxOpenTransaction = 15 * time.Minute

// IsWrittenApart reports whether the message at an offset is known to be older than the last one by more than a limit.
func (t *timeline) IsWrittenApart(offset int64, limit time.Duration) bool {
	_, first, ok := t.WriteTimeBounds(offset)
	if !ok {
		return false
	}
	last, _, _ := t.WriteTimeBounds(t.marks[len(t.marks)-1].End - 1)
	return last > first+limit.Milliseconds()
}

// PauseAfterMarkers returns the mark at which the log has paused before it grew again, if the records from an offset up
// to that mark are so few and so close together that they may all be transaction markers.
func (t *timeline) PauseAfterMarkers(offset int64) (pause Mark, found bool) {
	first := t.indexAbove(offset)
	for i := first; i < len(t.marks)-1 && t.marks[i].End-offset <= window.MaxMarkers; i++ {
		m := t.marks[i]
		if m.Last > m.First+MaxTransaction.Milliseconds() {
			return m, true
		}
		// The next record was written too long after the first.
		if m.Last > t.marks[first].First+MaxTransaction.Milliseconds() {
			break
		}
	}
	return Mark{}, false
}

// insert adds a mark or merges it with the mark at the same offset. It reports whether the
// timeline changed.
func (t *timeline) insert(m Mark) (changed bool) {
	i, found := slices.BinarySearchFunc(t.marks, m.End, func(o Mark, end int64) int { return cmp.Compare(o.End, end) })
	if found {
		old := t.marks[i]
		t.marks[i].First = min(old.First, m.First)
		t.marks[i].Last = max(old.Last, m.Last)
		return t.marks[i] != old
	}
	t.marks = slices.Insert(t.marks, i, m)
	return true
}

// makeRoom removes marks until one more fits, first those whose loss costs the least precision relative to their age.
// It keeps those around committed offsets, which the search would otherwise have to find again and again.
func (t *timeline) makeRoom(now int64) {
	for len(t.marks) >= maxMarks {
		remove, spare := t.leastUsefulMark(now)
		if spare <= minSpareMarks {
			break
		}
		t.marks = slices.Delete(t.marks, remove, remove+1)
	}
	// The marks from a search may have doubled the capacity.
	if room := max(len(t.marks)+1, maxMarks); cap(t.marks) > room+room/4 {
		t.marks = append(make([]Mark, 0, room), t.marks...)
	}
}

// leastUsefulMark returns the index of the mark to remove first, and how many may be removed at all. The last two
// marks date the newest record.
func (t *timeline) leastUsefulMark(now int64) (index, spare int) {
	minLoss := math.Inf(1)
	commits := t.commits
	for i := 1; i < len(t.marks)-2; i++ {
		before := &t.marks[i-1]
		after := &t.marks[i+1]
		for len(commits) > 0 && commits[0] < before.End {
			commits = commits[1:]
		}
		if len(commits) > 0 && commits[0] < after.End {
			continue
		}
		spare++
		if loss := float64(after.First-before.Last) / float64(max(now-before.Last, 1)); loss < minLoss {
			index = i
			minLoss = loss
		}
	}
	return index, spare
}

// forgetSkew trusts the timestamps again once evenkeel has seen all unread messages arrive.
func (t *timeline) forgetSkew() {
	if t.skew.millis == 0 || t.indexAbove(t.needed) == 0 {
		return
	}
	if !slices.ContainsFunc(t.marks, func(m Mark) bool { return !m.isOwn() }) {
		t.skew = skew{}
	}
}
