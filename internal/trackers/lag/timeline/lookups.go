package timeline

import (
	"math"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// TimestampOffset is the response to an offset lookup by timestamp.
type TimestampOffset struct {
	Topic     string
	Partition int32
	// Asked is the requested timestamp.
	Asked time.Time
	// Offset is the first offset with at least that timestamp. It is unknown if there is none.
	Offset cluster.Offset
	// Timestamp is that of the message at Offset. It may be zero.
	Timestamp time.Time
	// Unsupported is true if the log has no timestamps. The other results are then not set.
	Unsupported bool
}

// lookupPause is how long a log is not queried by timestamp after an implausible response.
// Each lookup in an old segment costs the broker a disk access.
const lookupPause = time.Hour

// maxUselessLookups is how many consecutive lookups may yield no new information before
// lookups are paused.
const maxUselessLookups = 3

// maxGuesses is how many lookups in a row assume steady traffic. Later ones bisect, which is slower but always converges.
const maxGuesses = 4

// maxMessageAge is the highest plausible age of a message. Timestamps of a producer that writes
// seconds instead of milliseconds look more than 50 years old.
const maxMessageAge = 20 * 365 * 24 * time.Hour

// oldestMessage is the timestamp that finds the first message of a log.
var oldestMessage = time.UnixMilli(0)

// nextLookup returns the timestamp to query the log for, to learn more about the write time of a message. It returns
// false if no lookup is needed.
func (t *timeline) nextLookup(offset int64, now time.Time, resolution time.Duration) (at time.Time, needed bool) {
	earliest, latest, ok := t.WriteTimeBounds(offset)
	if !ok {
		earliest = t.lastSeen()
		latest = now.UnixMilli()
	}
	recently := now.Add(-resolution).UnixMilli()
	switch {
	case t.hasNoTimestamps(now):
		return time.Time{}, false
	case t.skew.isUnconfirmed && len(t.marks) > 1:
		return time.UnixMilli(t.marks[len(t.marks)-2].Last - t.skew.millis), true
	case earliest == math.MinInt64 && latest > recently:
		// One lookup is enough for a group that keeps up. It reads only the newest segment, but the first lookup after the
		// broker's start opens the time index of every older one.
		return time.UnixMilli(recently - t.skew.millis), true
	case earliest == math.MinInt64:
		return oldestMessage, true
	case earliest >= latest || areBoundsPrecise(earliest, latest, now, resolution):
		return time.Time{}, false
	// No lookup can bring the bounds closer together than the skew.
	case latest-earliest <= t.skew.millis+t.skew.millis/4:
		return time.Time{}, false
	}
	latest -= t.skew.millis
	age := bisectAges(AgeAt(now, latest), AgeAt(now, earliest), resolution)
	if estimate, _ := t.WriteTime(offset, now, resolution); !estimate.IsZero() && t.skew.millis == 0 && t.lookupsInARow < maxGuesses {
		age = guessAge(now.Sub(estimate), AgeAt(now, earliest), resolution)
	}
	return time.UnixMilli(min(max(now.Add(-age).UnixMilli(), earliest+1), latest)), true
}

// bisectAges returns the geometric mean of two ages, because old messages need less precision.
func bisectAges(youngest, oldest, resolution time.Duration) time.Duration {
	resolution = max(resolution, time.Millisecond)
	return time.Duration(math.Sqrt(float64(max(oldest, resolution)) * float64(max(youngest, resolution/4))))
}

// guessAge returns the age to ask for, so that a message ends up between precise bounds if the estimate is right.
func guessAge(estimate, oldest, resolution time.Duration) time.Duration {
	// One lookup may be enough. It asks as far ahead as the precision allows, because that is where the group goes next.
	if precise := oldest - max(resolution, oldest/10)*19/20; estimate > precise {
		return precise
	}
	// Otherwise, it takes a bound just before the message first.
	return estimate + max(resolution, estimate/10)/3
}

// lastSeen returns the earliest possible write time of messages after the last known end, or math.MinInt64.
func (t *timeline) lastSeen() int64 {
	if len(t.marks) == 0 {
		return math.MinInt64
	}
	return t.marks[len(t.marks)-1].Last
}

func (t *timeline) pauseLookups(now time.Time) {
	t.lookupsPausedUntil = now.Add(lookupPause).UnixMilli()
	t.isTested = true
	t.hasFailedLookups = true
}

// hasNoTimestamps reports whether the last lookup found none, or implausible ones.
func (t *timeline) hasNoTimestamps(now time.Time) bool {
	return now.UnixMilli() < t.lookupsPausedUntil || t.skew.isUnusable()
}

// addResult adds the response to a lookup in a log that starts at logStart.
func (t *timeline) addResult(r TimestampOffset, logStart int64, now time.Time, resolution time.Duration) {
	t.isTested = t.isTested || t.canCheck(r.Asked, resolution)
	t.lookupsInARow = min(t.lookupsInARow+1, maxGuesses)
	t.wasAsked = true
	var changed bool
	written := r.Timestamp.UnixMilli()
	earliest, latest, known := t.WriteTimeBounds(r.Offset.Int())
	t.skew.isUnconfirmed = false
	switch {
	case r.Unsupported:
		t.pauseLookups(now)
		return
	case t.observeSkew(r, now, resolution):
		return
	case !r.Offset.Known() || !known: // all messages up to the last known end are older
		changed = t.setLastWriteBefore(r.Asked.UnixMilli() + t.skew.millis)
		if changed {
			t.seemedIdleAt = now.UnixMilli()
		}
	case r.Timestamp.IsZero() || r.Timestamp.Before(r.Asked) || now.Sub(r.Timestamp) > maxMessageAge || written > latest+resolution.Milliseconds():
		t.pauseLookups(now) // missing or implausible timestamp
		return
	default:
		t.HasCurrentTimestamps = t.HasCurrentTimestamps || AgeAt(now, written) <= 2*resolution
		written = min(written, latest)
		start := r.Offset.Int()
		if r.Asked.UnixMilli() <= 0 {
			// This is the oldest message. In a compacted log, groups with a lower
			// committed offset wait for it too.
			start = min(start, logStart)
		}
		before := Mark{End: start, First: r.Asked.UnixMilli(), Last: written}
		after := Mark{End: r.Offset.Int() + 1, First: written, Last: written}
		changed = t.insert(t.skew.widen(before, earliest, latest))
		changed = t.insert(t.skew.widen(after, earliest, latest)) || changed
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

// setLastWriteBefore records that all messages up to the last known end were written before
// a time. It reports whether that is new information.
func (t *timeline) setLastWriteBefore(at int64) (changed bool) {
	n := len(t.marks)
	if n == 0 || at <= 0 || at >= t.marks[n-1].First {
		return false
	}
	t.marks[n-1].First = at
	return true
}

// observeSkew reports whether a response contradicts the marks, because its timestamps are older than the known skew
// explains. It then assumes twice the difference, since a lookup that finds no message shows only a lower bound.
func (t *timeline) observeSkew(r TimestampOffset, now time.Time, resolution time.Duration) bool {
	earliest, _, isFound := t.WriteTimeBounds(r.Offset.Int())
	isFound = isFound && r.Offset.Known()
	timestamp := r.Timestamp.UnixMilli()
	// The newest message is older than the requested timestamp.
	if !isFound {
		if len(t.marks) < 2 {
			return false
		}
		earliest = t.marks[len(t.marks)-2].Last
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
		t.WasMisdated = true
	}
	return true
}

// awaitsCheck reports whether the log has seemed idle in one of the last ten polls before this one.
func (t *timeline) awaitsCheck(now time.Time, resolution time.Duration) bool {
	return t.seemedIdleAt < now.UnixMilli() && AgeAt(now, t.seemedIdleAt) <= 5*resolution
}

// widenMarks lets the messages have been written later than their timestamps say, but not after evenkeel saw them.
func (t *timeline) widenMarks(millis int64) {
	latest := int64(math.MaxInt64)
	for i := range slices.Backward(t.marks) {
		m := &t.marks[i]
		if m.isOwn() {
			latest = m.seen
		}
		m.First = min(m.First+millis, latest)
	}
}

// testMarks is how many recent marks a log needs to show that the timestamp found by its test is wrong.
const testMarks = 8

// canCheck reports whether the recent marks would contradict a wrong response to a lookup of a timestamp.
func (t *timeline) canCheck(at time.Time, resolution time.Duration) bool {
	if len(t.marks) < testMarks {
		return false
	}
	oldest := t.marks[len(t.marks)-testMarks]
	return oldest.isOwn() && at.Add(-resolution).UnixMilli() > oldest.seen
}

// NeedsTest reports whether it is unknown if lookups work in the log, and a lookup of a timestamp would show that.
func (t *timeline) NeedsTest(at time.Time, resolution time.Duration) bool {
	return !t.isTested && t.canCheck(at, resolution)
}
