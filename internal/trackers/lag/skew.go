package lag

import (
	"math"
	"slices"
	"time"
)

// maxSkew is the highest skew that a wrong clock or time zone explains. Older timestamps are those of replayed events,
// which may advance at any speed.
const maxSkew = day

// skew is by how much the timestamps in a log may be older than the times at which the messages were written. Mirrored
// messages and producers with a slow clock have such timestamps.
type skew struct {
	millis int64
	// isUnconfirmed is true until a lookup has found a new message with this skew.
	isUnconfirmed bool
}

func (s skew) isUnusable() bool { return s.millis > maxSkew.Milliseconds() }

// widen returns a mark from timestamps with the bounds that the skew leaves. These stay within those that are known.
func (s skew) widen(m mark, earliest, latest int64) mark {
	if s.millis > 0 {
		m.first = min(m.first+s.millis, latest)
		m.last = max(m.last, earliest)
	}
	return m
}

// observeSkew reports whether a response contradicts the marks, because its timestamps are older than the known skew
// explains. It then assumes twice the difference, since a lookup that finds no message shows only a lower bound.
func (t *timeline) observeSkew(r TimestampOffset, now time.Time, resolution time.Duration) bool {
	earliest, _, isFound := t.writeTimeBounds(r.Offset.Int())
	isFound = isFound && r.Offset.Known()
	timestamp := r.Timestamp.UnixMilli()
	// The newest message is older than the requested timestamp.
	if !isFound {
		if len(t.marks) < 2 {
			return false
		}
		earliest = t.marks[len(t.marks)-2].last
		timestamp = r.Asked.UnixMilli()
	}
	if earliest == math.MinInt64 || earliest-timestamp <= resolution.Milliseconds() || earliest-timestamp < t.skew.millis {
		return false
	}
	before := t.skew.millis
	t.skew = skew{millis: 2 * (earliest - timestamp), isUnconfirmed: !isFound}
	if t.skew.isUnusable() {
		t.skew = skew{millis: maxMessageAge.Milliseconds()}
	}
	t.isTested = true
	t.hasFailedLookups = true
	// Later on, the older marks may be from a time in which the timestamps were right.
	if t.awaitsCheck(now, resolution) {
		t.widenMarks(t.skew.millis - before)
		t.wasMisdated = true
	}
	return true
}

// awaitsCheck reports whether the log has seemed idle in one of the last ten polls before this one.
func (t *timeline) awaitsCheck(now time.Time, resolution time.Duration) bool {
	return t.seemedIdleAt < now.UnixMilli() && ageAt(now, t.seemedIdleAt) <= 5*resolution
}

// widenMarks lets the messages have been written later than their timestamps say, but not after evenkeel saw them.
func (t *timeline) widenMarks(millis int64) {
	latest := int64(math.MaxInt64)
	for i := range slices.Backward(t.marks) {
		m := &t.marks[i]
		if m.isOwn() {
			latest = m.seen
		}
		m.first = min(m.first+millis, latest)
	}
}

// forgetSkew trusts the timestamps again once evenkeel has seen all unread messages arrive.
func (t *timeline) forgetSkew() {
	if t.skew.millis == 0 || t.indexAbove(t.needed) == 0 {
		return
	}
	if !slices.ContainsFunc(t.marks, func(m mark) bool { return !m.isOwn() }) {
		t.skew = skew{}
	}
}
