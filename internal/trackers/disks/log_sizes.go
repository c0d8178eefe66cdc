package disks

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"
)

// logSizes are sizes of something on a disk, the oldest first: all of the last hour, the largest ones of every
// three hours of the last day, and the largest ones of the days before.
type logSizes []logSize

type logSize struct {
	at    time.Time
	bytes int64
}

// maxSizeAge is how long sizes are remembered: longer than most topics are retained.
const maxSizeAge = 35 * day

// flatSizes returns the sizes of something that has not changed for days.
func flatSizes(until time.Time, bytes int64) logSizes {
	return logSizes{{until.Add(-2 * day), bytes}, {until.Add(-day), bytes}, {until, bytes}}
}

// with returns the sizes with a new one. The old ones do not change.
func (s logSizes) with(now time.Time, bytes int64) (kept logSizes) {
	for _, next := range append(slices.Clip(s), logSize{now, bytes}) {
		step := time.Duration(1)
		switch age := now.Sub(next.at); {
		case age > maxSizeAge, age < 0:
			continue
		case age > day:
			step = day
		case age > time.Hour:
			step = 3 * time.Hour
		}
		// The first size stays, because it shows from where a new topic has grown.
		n := len(kept)
		if n <= 1 || !kept[n-1].at.Truncate(step).Equal(next.at.Truncate(step)) {
			kept = append(kept, next)
		} else if next.bytes > kept[n-1].bytes {
			kept[n-1] = next
		}
	}
	return kept
}

// scaledTo returns the sizes multiplied so that the last one is the given size. It returns nil if the last one is 0.
func (s logSizes) scaledTo(bytes int64) (scaled logSizes) {
	if len(s) == 0 || s.last().bytes == 0 {
		return nil
	}
	for _, size := range s {
		share := float64(size.bytes) / float64(s.last().bytes)
		scaled = append(scaled, logSize{size.at, int64(share * float64(bytes))})
	}
	return scaled
}

// MarshalJSON writes pairs of a Unix time and a size.
func (s logSizes) MarshalJSON() ([]byte, error) {
	pairs := make([][2]int64, 0, len(s))
	for _, size := range s {
		pairs = append(pairs, [2]int64{size.at.Unix(), size.bytes})
	}
	return json.Marshal(pairs)
}

// UnmarshalJSON reads them.
func (s *logSizes) UnmarshalJSON(data []byte) error {
	var pairs [][2]int64
	if err := json.Unmarshal(data, &pairs); err != nil {
		return err
	}
	for _, pair := range pairs {
		*s = append(*s, logSize{time.Unix(pair[0], 0), pair[1]})
	}
	return nil
}

func (s logSizes) last() logSize { return s[len(s)-1] }

// since returns the sizes from a time on.
func (s logSizes) since(at time.Time) logSizes {
	i, _ := slices.BinarySearchFunc(s, at, func(size logSize, at time.Time) int { return size.at.Compare(at) })
	return s[i:]
}

// recent returns the sizes of the last period, and at least the last n.
func (s logSizes) recent(period time.Duration, n int) logSizes {
	n = max(n, len(s.since(s.last().at.Add(-period))))
	return s[max(len(s)-n, 0):]
}

// largest returns the largest size of a period, whose limits are ages. If the period has none, it returns the last
// one before.
func (s logSizes) largest(from, to time.Duration) (largest logSize, known bool) {
	now := s.last().at
	for _, size := range slices.Backward(s) {
		age := now.Sub(size.at)
		if age >= to && known {
			break
		}
		if age < from {
			continue
		}
		if !known || size.bytes > largest.bytes {
			largest = size
			known = true
		}
	}
	return largest, known
}

// pace returns the growth between two sizes in bytes per second.
func pace(from, to logSize) float64 {
	if !to.at.After(from.at) {
		return 0
	}
	return float64(to.bytes-from.bytes) / to.at.Sub(from.at).Seconds()
}

// dailyPace returns the growth between the largest sizes of two days, at whatever hours they were.
func dailyPace(from, to logSize) float64 {
	return float64(to.bytes-from.bytes) / max(to.at.Sub(from.at), day).Seconds()
}

// writePace returns how fast the size has risen in the last half hour. It leaves out deletions and the largest step,
// so that a single jump is no growth.
func (s logSizes) writePace() float64 {
	s = s.recent(30*time.Minute, 3)
	if len(s) < 3 {
		return 0
	}
	var rise, largest int64
	var largestTook time.Duration
	for i := 1; i < len(s); i++ {
		step := max(s[i].bytes-s[i-1].bytes, 0)
		rise += step
		if step > largest {
			largest = step
			largestTook = s[i].at.Sub(s[i-1].at)
		}
	}
	return pace(logSize{at: s[0].at.Add(largestTook)}, logSize{s.last().at, rise - largest})
}

// hasRisen reports whether the size has risen at some time of the last period.
func (s logSizes) hasRisen(period time.Duration) bool {
	return len(s) > 0 && !slices.IsSortedFunc(s.recent(period, 2), func(a, b logSize) int { return cmp.Compare(b.bytes, a.bytes) })
}

// lastFall returns the index of the last size that is lower than the one before, or -1.
func (s logSizes) lastFall() int {
	for i := len(s) - 1; i > 0; i-- {
		if s[i].bytes < s[i-1].bytes {
			return i
		}
	}
	return -1
}

// isWithinPeak reports whether the size has fallen, and has not exceeded its earlier peak since.
func (s logSizes) isWithinPeak() bool {
	return slices.ContainsFunc(s[:s.lastFall()+1], func(size logSize) bool { return size.bytes >= s.last().bytes })
}

// fellAt reports whether the size at a time is lower than the one before.
func (s logSizes) fellAt(at time.Time) bool {
	i := len(s) - len(s.since(at))
	return i > 0 && i < len(s) && s[i].at.Equal(at) && s[i].bytes < s[i-1].bytes
}

// batches are the steps by which a size jumped between two readings, and stood still before and after. The oldest is first.
type batches []logSize

const (
	// maxBatches is how many batches are remembered.
	maxBatches = 24
	// outlierFactor is how many times larger than all other batches a jump must be to count as a one-time event.
	outlierFactor = 5
)

// with returns the batches after a new size. The old ones do not change.
func (b batches) with(s logSizes) batches {
	if len(s) < 4 {
		return b
	}
	s = s[len(s)-4:]
	around := max(s[1].bytes-s[0].bytes, s[3].bytes-s[2].bytes, s[3].bytes/2000)
	step := s[2].bytes - s[1].bytes
	if step <= 10*around {
		return b
	}
	b = append(slices.Clip(b), logSize{s[2].at, step})
	return b[max(len(b)-maxBatches, 0):]
}

// goOn reports whether another batch is expected: two came within a day, and the next one is not overdue.
func (b batches) goOn(now time.Time) bool {
	if len(b) < 2 {
		return false
	}
	last := b[len(b)-1].at
	pause := last.Sub(b[len(b)-2].at)
	return pause < day && now.Sub(last) < pause*3/2
}

// outlierAfter returns the size of a jump after a time that is far larger than all other batches, or 0. Small batches
// are no evidence that such a jump will be repeated. There must be at least two batches.
func (b batches) outlierAfter(start time.Time) int64 {
	bySize := slices.SortedFunc(slices.Values(b), func(x, y logSize) int { return cmp.Compare(y.bytes, x.bytes) })
	largest := bySize[0]
	if !largest.at.After(start) || largest.bytes <= outlierFactor*bySize[1].bytes {
		return 0
	}
	return largest.bytes
}
