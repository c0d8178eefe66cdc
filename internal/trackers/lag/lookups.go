package lag

import (
	"math"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// OffsetLookups contains the offsets that the next poll should query in addition to log start and end offsets, to
// learn more about lagging groups. Both maps are by topic and partition.
type OffsetLookups struct {
	LastStable map[string]map[int32]bool
	// Since asks for the first offset with at least this timestamp.
	Since map[string]map[int32]time.Time
	// PastEpochs returns the leader epochs whose ends to ask for, by partition, once the high watermarks of a topic have
	// been read. It may be nil.
	PastEpochs func(*cluster.Topic) map[int32]int32

	// tracker knows which ages are missing; see [Searches]. It may be nil.
	tracker *Tracker
	// hasNextPoll is true if another poll will follow, so that a search may wait for it.
	hasNextPoll bool
}

// WithNextPoll returns the lookups of a process that keeps polling.
func WithNextPoll(lookups OffsetLookups) OffsetLookups {
	lookups.hasNextPoll = true
	return lookups
}

// HasNextPoll reports whether another poll will follow.
func (l OffsetLookups) HasNextPoll() bool { return l.hasNextPoll }

// put sets a value in a map that may still be nil, and returns the map.
func put[K comparable, V any](m map[K]V, key K, value V) map[K]V {
	if m == nil {
		m = map[K]V{}
	}
	m[key] = value
	return m
}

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
	earliest, latest, ok := t.writeTimeBounds(offset)
	if !ok {
		earliest = t.lastSeen()
		latest = now.UnixMilli()
	}
	recently := now.Add(-resolution).UnixMilli()
	switch {
	case t.hasNoTimestamps(now):
		return time.Time{}, false
	case t.skew.isUnconfirmed && len(t.marks) > 1:
		return time.UnixMilli(t.marks[len(t.marks)-2].last - t.skew.millis), true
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
	age := bisectAges(ageAt(now, latest), ageAt(now, earliest), resolution)
	if estimate, _ := t.writeTime(offset, now, resolution); !estimate.IsZero() && t.skew.millis == 0 && t.lookupsInARow < maxGuesses {
		age = guessAge(now.Sub(estimate), ageAt(now, earliest), resolution)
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
	return t.marks[len(t.marks)-1].last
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
	earliest, latest, known := t.writeTimeBounds(r.Offset.Int())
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
		t.hasCurrentTimestamps = t.hasCurrentTimestamps || ageAt(now, written) <= 2*resolution
		written = min(written, latest)
		start := r.Offset.Int()
		if r.Asked.UnixMilli() <= 0 {
			// This is the oldest message. In a compacted log, groups with a lower
			// committed offset wait for it too.
			start = min(start, logStart)
		}
		before := mark{end: start, first: r.Asked.UnixMilli(), last: written}
		after := mark{end: r.Offset.Int() + 1, first: written, last: written}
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
	if n == 0 || at <= 0 || at >= t.marks[n-1].first {
		return false
	}
	t.marks[n-1].first = at
	return true
}
