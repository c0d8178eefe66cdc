package tracking

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"
)

// maxMarks limits the memory for one log. With an interval of 15 seconds, it is enough for
// half an hour, and for the days before with decreasing precision.
const maxMarks = 128

// lookupPause is how long a log is not queried by timestamp after an implausible response.
// Each lookup in an old segment costs the broker a disk access.
const lookupPause = time.Hour

// maxUselessLookups is how many consecutive lookups may yield no new information before
// lookups are paused.
const maxUselessLookups = 3

// maxMessageAge is the highest plausible age of a message. Timestamps of a producer that writes
// seconds instead of milliseconds look more than 50 years old.
const maxMessageAge = 20 * 365 * 24 * time.Hour

// timeline records when the end of a log reached which offset. The write time of a message
// is estimated from the marks before and after its offset, so no messages are read. All
// times are in milliseconds since the epoch.
type timeline struct {
	marks              []mark // sorted by offset and time
	needed             int64  // lowest offset whose write time may be needed
	regressedSince     int64  // when the end moved backwards; 0 if it did not
	lookupsPausedUntil int64
	uselessLookups     int8
	// truncatedAt is when a truncation or an unclean election was noticed, or 0. Earlier marks may give new messages
	// the write times of lost ones.
	truncatedAt int64
}

type mark struct {
	end int64
	// All messages before end were written no later than first. All other messages were
	// written no earlier than last.
	first, last int64
}

// observe records the end of the log. The query was sent at sent and answered at received.
func (t *timeline) observe(end int64, sent, received time.Time, interval time.Duration) {
	sentMillis := sent.UnixMilli()
	receivedMillis := received.UnixMilli()
	n := len(t.marks)
	if n > 0 && end < t.marks[n-1].end {
		// A new leader may briefly report an older end (see Counters.observeEnds). After an unclean election it is real.
		if t.regressedSince == 0 {
			t.regressedSince = receivedMillis
		}
		isFirstAfterElection := t.marks[n-1].last < t.truncatedAt
		if !isFirstAfterElection && receivedMillis-t.regressedSince < truncationDelay.Milliseconds() {
			return
		}
		t.truncate(end, sentMillis)
		n = len(t.marks)
	}
	t.regressedSince = 0
	switch {
	case n > 0 && t.marks[n-1].end == end:
		t.marks[n-1].last = max(t.marks[n-1].last, sentMillis)
		return
	case n > 1 && receivedMillis-t.marks[n-2].last < interval.Milliseconds()/2:
		t.marks = t.marks[:n-1] // polls were less than an interval apart
	}
	t.makeRoom(1, receivedMillis)
	t.marks = append(t.marks, mark{end: end, first: receivedMillis, last: sentMillis})
}

// truncate forgets the write times from an offset on. Earlier messages keep theirs, because a log without timestamps
// cannot report them again. A log that is shorter than at every mark may belong to a recreated topic, so it keeps none.
func (t *timeline) truncate(end, now int64) {
	i := t.indexAbove(end)
	if i == 0 {
		*t = timeline{needed: t.needed}
		return
	}
	written := t.marks[i].first
	t.marks = t.marks[:i]
	t.truncatedAt = now
	t.insert(mark{end: end, first: written, last: written})
}

// forgetBeforeTruncation keeps only what was observed since the truncation. Those marks are right, whatever the
// producers' clocks say.
func (t *timeline) forgetBeforeTruncation() {
	t.marks = slices.DeleteFunc(t.marks, func(m mark) bool { return m.last < t.truncatedAt })
	if len(t.marks) > 0 {
		t.marks[0].first = max(t.marks[0].first, t.truncatedAt)
	}
	t.truncatedAt = 0
}

// prune removes the marks before the lowest needed offset, except for the last of them.
func (t *timeline) prune() {
	if len(t.marks) == 0 {
		return
	}
	if i := t.indexAbove(min(t.needed, t.marks[len(t.marks)-1].end)); i > 1 {
		t.marks = slices.Delete(t.marks, 0, i-1)
	}
}

func (t *timeline) indexAbove(offset int64) int {
	return sort.Search(len(t.marks), func(i int) bool { return t.marks[i].end > offset })
}

// writeTimeBounds returns the earliest and latest possible write time of the message at an
// offset. The earliest is math.MinInt64 if it is unknown. Ok is false if the log is not
// known to contain the message.
func (t *timeline) writeTimeBounds(offset int64) (earliest, latest int64, ok bool) {
	i := t.indexAbove(offset)
	if i == len(t.marks) {
		return 0, 0, false
	}
	earliest = math.MinInt64
	latest = t.marks[i].first
	if i > 0 {
		earliest = t.marks[i-1].last
	}
	return earliest, latest, true
}

// leastAge returns how old the message at an offset is at least.
func (t *timeline) leastAge(offset int64, now time.Time) time.Duration {
	_, latest, ok := t.writeTimeBounds(offset)
	if !ok {
		return 0
	}
	return now.Sub(time.UnixMilli(latest))
}

// writeTime estimates the write time of the message at an offset by interpolation. It is
// unknown unless the bounds are precise.
func (t *timeline) writeTime(offset int64, now time.Time, resolution time.Duration) (at time.Time, known bool) {
	earliest, latest, ok := t.writeTimeBounds(offset)
	if !ok || earliest == math.MinInt64 || earliest > latest+resolution.Milliseconds() || !t.isPrecise(earliest, latest, now, resolution) {
		return time.Time{}, false
	}
	i := t.indexAbove(offset)
	before := t.marks[i-1].end
	after := t.marks[i].end
	fraction := (float64(offset-before) + 0.5) / float64(after-before)
	return time.UnixMilli(earliest + int64(fraction*float64(max(latest-earliest, 0)))), true
}

// isPrecise reports whether the bounds differ by at most the resolution or 10% of the age.
func (t *timeline) isPrecise(earliest, latest int64, now time.Time, resolution time.Duration) bool {
	age := now.UnixMilli() - earliest
	return latest-earliest <= max(resolution.Milliseconds(), age/10)
}

// maxTransaction is how long a transaction lasts at most, unless the producer has another transaction.timeout.ms.
const maxTransaction = time.Minute

// mayBeWrittenAtOnce reports whether one transaction may have written all messages from an offset on. If that is
// not certain, it also returns the timestamp to query the log for.
func (t *timeline) mayBeWrittenAtOnce(offset int64, now time.Time) (atOnce bool, lookup time.Time) {
	first, _, _ := t.writeTimeBounds(offset)
	last, latest, _ := t.writeTimeBounds(t.marks[len(t.marks)-1].end - 1)
	precision := max(maxTransaction.Milliseconds(), (now.UnixMilli()-first)/10)
	atOnce = last-first <= precision
	if atOnce && latest-first > 2*precision && !t.hasNoTimestamps(now) {
		lookup = time.UnixMilli(first + 2*precision)
	}
	return atOnce, lookup
}

// maxOpenTransaction is how long brokers let a transaction last by default (transaction.max.timeout.ms).
const maxOpenTransaction = 15 * time.Minute

// isWrittenApart reports whether the message at an offset is known to be so much older than the last one that they
// cannot belong to the same transaction.
func (t *timeline) isWrittenApart(offset int64) bool {
	_, first, ok := t.writeTimeBounds(offset)
	if !ok {
		return false
	}
	last, _, _ := t.writeTimeBounds(t.marks[len(t.marks)-1].end - 1)
	return last > first+maxOpenTransaction.Milliseconds()
}

// nextLookup returns the timestamp to query the log for, to learn more about the write time
// of a message. It returns false if no lookup is needed. The timestamp is the geometric mean
// of the possible ages, because old messages need less precision.
func (t *timeline) nextLookup(offset int64, now time.Time, resolution time.Duration) (at time.Time, needed bool) {
	earliest, latest, ok := t.writeTimeBounds(offset)
	switch {
	case !ok || t.hasNoTimestamps(now):
		return time.Time{}, false
	case earliest == math.MinInt64:
		return time.UnixMilli(0), true // finds the oldest message
	case earliest >= latest || t.isPrecise(earliest, latest, now, resolution):
		return time.Time{}, false
	}
	minAge := float64(max(resolution.Milliseconds(), 1))
	oldest := float64(now.UnixMilli() - earliest)
	youngest := float64(now.UnixMilli() - latest)
	age := math.Sqrt(max(oldest, minAge) * max(youngest, minAge/4))
	return time.UnixMilli(min(max(now.UnixMilli()-int64(age), earliest+1), latest)), true
}

func (t *timeline) pauseLookups(now time.Time) {
	t.lookupsPausedUntil = now.Add(lookupPause).UnixMilli()
}

// hasNoTimestamps reports whether the last lookup found none, or implausible ones.
func (t *timeline) hasNoTimestamps(now time.Time) bool { return now.UnixMilli() < t.lookupsPausedUntil }

// addResult adds the response to a lookup.
func (t *timeline) addResult(r TimestampOffset, now time.Time, resolution time.Duration) {
	var changed bool
	written := r.Timestamp.UnixMilli()
	switch earliest, latest, known := t.writeTimeBounds(r.Offset.Int()); {
	case r.Unsupported, t.contradicts(r, earliest, known, resolution):
		t.pauseLookups(now)
		return
	case !r.Offset.Known() || !known: // all messages up to the last known end are older
		changed = t.setLastWriteBefore(r.Asked.UnixMilli())
	case latest < t.truncatedAt && written > latest+resolution.Milliseconds():
		// The message has replaced a lost one, so the older marks are wrong. The log has timestamps to rebuild them from.
		t.forgetBeforeTruncation()
		return
	case r.Timestamp.IsZero() || r.Timestamp.Before(r.Asked) || now.Sub(r.Timestamp) > maxMessageAge || written > latest+resolution.Milliseconds():
		t.pauseLookups(now) // missing or implausible timestamp
		return
	default:
		written = min(written, latest)
		t.makeRoom(2, now.UnixMilli())
		start := r.Offset.Int()
		if r.Asked.UnixMilli() <= 0 {
			// This is the oldest message. In a compacted log, groups with a lower
			// committed offset wait for it too.
			start = min(start, t.needed)
		}
		changed = t.insert(mark{end: start, first: r.Asked.UnixMilli(), last: written})
		changed = t.insert(mark{end: r.Offset.Int() + 1, first: written, last: written}) || changed
	}
	t.uselessLookups++
	if changed {
		t.uselessLookups = 0
	}
	if t.uselessLookups >= maxUselessLookups {
		t.uselessLookups = 0
		t.pauseLookups(now)
	}
}

// contradicts reports whether, according to a lookup, messages are older than observed by
// the marks. This happens with mirrored messages and with producers whose clock is slow.
// Using such timestamps would make known ages unknown. The argument earliest is the lower
// bound for the offset that was found; it is valid if known is true.
func (t *timeline) contradicts(r TimestampOffset, earliest int64, known bool, resolution time.Duration) bool {
	written := r.Timestamp.UnixMilli()
	if !r.Offset.Known() || !known { // the newest message is older than the requested timestamp
		if len(t.marks) < 2 {
			return false
		}
		earliest = t.marks[len(t.marks)-2].last
		written = r.Asked.UnixMilli()
	}
	return earliest != math.MinInt64 && written < earliest-resolution.Milliseconds()
}

// setLastWriteBefore records that all messages up to the last known end were written before
// a time. It reports whether that is new information.
func (t *timeline) setLastWriteBefore(at int64) (changed bool) {
	n := len(t.marks)
	if n == 0 || at <= 0 || at >= t.marks[n-1].first {
		return false
	}
	t.marks[n-1].first = at
	return true
}

// insert adds a mark or merges it with the mark at the same offset. It reports whether the
// timeline changed.
func (t *timeline) insert(m mark) (changed bool) {
	i, found := slices.BinarySearchFunc(t.marks, m.end, func(o mark, end int64) int { return cmp.Compare(o.end, end) })
	if found {
		old := t.marks[i]
		t.marks[i].first = min(old.first, m.first)
		t.marks[i].last = max(old.last, m.last)
		return t.marks[i] != old
	}
	t.marks = slices.Insert(t.marks, i, m)
	return true
}

// makeRoom removes marks until n more fit, first those whose loss costs the least precision relative
// to their age. It must be called before marks are added, because appending to a full slice doubles
// its capacity.
func (t *timeline) makeRoom(n int, now int64) {
	for len(t.marks) > maxMarks-n {
		remove := 1
		minLoss := math.Inf(1)
		for i := 1; i < len(t.marks)-1; i++ {
			gap := float64(t.marks[i+1].first - t.marks[i-1].last)
			if loss := gap / float64(max(now-t.marks[i-1].last, 1)); loss < minLoss {
				remove = i
				minLoss = loss
			}
		}
		t.marks = slices.Delete(t.marks, remove, remove+1)
	}
}
