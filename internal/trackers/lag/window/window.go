// Package window holds the last polls of a partition, one per interval, and computes trends and rates from them.
package window

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Slots is the number of observations, one per interval, that determine the status
// of a group. The window must be longer than a rebalance or a short pause of a consumer.
const Slots = cluster.RateIntervals + 1

// MaxMarkers is the number of records at the end of a log that may all be transaction
// markers. Each transaction writes one marker to each of its partitions, and concurrent
// transactions can write several in a row.
const MaxMarkers = 10

// Offsets contains an offset for each slot, or -1 if it is unknown.
type Offsets [Slots]int64

// NoOffsets contains an unknown offset for every slot.
var NoOffsets = Offsets(slices.Repeat([]int64{-1}, Slots))

// Clock contains the times of the last observations, one per poll interval, in a ring of slots.
type Clock struct {
	Interval time.Duration
	// Started is the time of the first observation of this process, and Now that of the current one.
	Started time.Time
	Now     time.Time
	// Elapsed and Times count from Started.
	Elapsed time.Duration
	Times   [Slots]time.Duration
	// Slot is the index of the current observation, and Observations is how many there are without a gap.
	Slot         int
	Observations int
}

// Advance sets the time. It starts a new slot, unless the current one started less than an interval ago.
func (c *Clock) Advance(now time.Time) (isNewSlot bool) {
	c.Started = cmp.Or(c.Started, now)
	c.Now = now
	c.Elapsed = now.Sub(c.Started)
	inSlot := c.Elapsed - c.Times[c.Slot]
	if c.Observations > 0 && inSlot < c.Interval*3/4 {
		return false
	}
	// The window starts again after a gap.
	if inSlot > c.MaxGap() {
		c.Observations = 0
	}
	c.Slot = (c.Slot + 1) % Slots
	c.Observations = min(c.Observations+1, Slots)
	c.Times[c.Slot] = c.Elapsed
	return true
}

// PreviousSlot returns the index of the observation before the current one.
func (c *Clock) PreviousSlot() int { return SlotBefore(c.Slot) }

// SlotBefore returns the index before another one in the ring.
func SlotBefore(slot int) int {
	if slot == 0 {
		return Slots - 1
	}
	return slot - 1
}

// WindowLength returns how long it takes to fill a window.
func (c *Clock) WindowLength() time.Duration { return Slots * c.Interval }

// Resolution returns the precision of the write times of recent messages.
func (c *Clock) Resolution() time.Duration { return 2 * c.Interval }

// MaxGap returns how far apart two observations may be to count as consecutive.
func (c *Clock) MaxGap() time.Duration { return 3 * c.Resolution() }

// Point contains the committed offset of a group and the log offsets of the partition at
// one time. Each poll creates hundreds of thousands of points, and with four words they fit into registers.
type Point struct {
	// At counts from [Clock.Started].
	At                    time.Duration
	Committed, Start, End int64
}

// Lag returns the number of messages that the group has not committed. Deleted messages do
// not count.
func (p Point) Lag() int64 { return max(p.End-max(p.Committed, p.Start), 0) }

// LongestGap returns the longest time between two consecutive points.
func LongestGap(points []Point) (gap time.Duration) {
	for i := 1; i < len(points); i++ {
		gap = max(gap, points[i].At-points[i-1].At)
	}
	return gap
}

// Window contains the latest observations of a group in one partition.
type Window struct {
	// Points contains one observation per interval. The last one is the current one.
	Points []Point
	// Checkpoints are set if the trend of the lag follows from them instead of the points.
	Checkpoints []Point
	// TrendStart is the index of the first point that shows the speed of the current members.
	TrendStart int
	Members    int            // members that may consume the topic, or UnknownMembers
	LastStable cluster.Offset // last stable offset, if it was queried
	// IsShared is true for a share group, whose points have its committed offset as their start.
	IsShared bool
}

// Last returns the current observation.
func (w *Window) Last() Point { return w.Points[len(w.Points)-1] }

// IsFull reports whether the window is long enough to report a failure.
func (w *Window) IsFull() bool { return len(w.Points) >= Slots }

// HasCommitted reports whether the committed offset has changed.
func (w *Window) HasCommitted() bool {
	return w.Points[0].Committed != w.Last().Committed || w.CountCommits() > 0
}

// CountCommits returns how often the committed offset has changed.
func (w *Window) CountCommits() (n int) {
	for i := 1; i < len(w.Points); i++ {
		if w.Points[i].Committed != w.Points[i-1].Committed {
			n++
		}
	}
	return n
}

// Rewound reports whether the committed offset was higher before.
func (w *Window) Rewound() bool {
	last := w.Last().Committed
	for i := range w.Points {
		if w.Points[i].Committed > last {
			return true
		}
	}
	return false
}

// CaughtUp reports whether the lag was 0 in any observation. It runs for every partition with lag, and
// slices.ContainsFunc would copy each point.
func (w *Window) CaughtUp() bool {
	for i := range w.Points {
		if w.Points[i].Lag() == 0 {
			return true
		}
	}
	return false
}

// IsPausing reports whether the committed offset is known not to have changed since the previous observation.
func (w *Window) IsPausing() bool {
	n := len(w.Points)
	return n > 1 && w.Points[n-2].Committed == w.Last().Committed
}

// IsIdle reports whether neither the log nor the committed offset changed since the previous observation.
func (w *Window) IsIdle() bool {
	n := len(w.Points)
	return n == 1 || w.Points[n-2].End == w.Last().End && w.Points[n-2].Committed == w.Last().Committed
}

// HasOpenTransaction reports whether the last stable offset is before the end of the log.
func (w *Window) HasOpenTransaction() bool {
	return w.LastStable.Known() && w.LastStable.Int() < w.Last().End
}

// Trend returns the observations that show how fast the group is.
func (w *Window) Trend() []Point {
	if w.Checkpoints != nil {
		return w.Checkpoints
	}
	return w.Points[w.TrendStart:]
}

// Rate returns how much a value changes in a second, from the first to the last third of the
// window. Single points vary too much with the time of the commits.
func (w *Window) Rate(value func(Point) int64) float64 {
	var change int64
	var took time.Duration
	points := w.Trend()
	for i := range max(len(points)/3, 1) {
		from := points[i]
		to := points[len(points)-1-i]
		change += value(to) - value(from)
		took += to.At - from.At
	}
	return float64(change) / max(took.Seconds(), 1e-3)
}

// LagDecreases reports whether the lag has fallen on average, and has not ended where it began, as it does after a dip.
func (w *Window) LagDecreases() bool {
	points := w.Trend()
	return w.Rate(Point.Lag) < 0 && points[len(points)-1].Lag() != points[0].Lag()
}

// GainsBetweenCommits reports whether any commit has left less lag than the commit before it. A single commit after a
// pause lowers the lag too, but says nothing about the speed of the group.
func (w *Window) GainsBetweenCommits() bool {
	if w.Checkpoints != nil {
		return w.LagDecreases()
	}
	var previousLag int64
	for i, p := range w.Points[1:] {
		if p.Committed == w.Points[i].Committed {
			continue
		}
		if p.Lag() < previousLag {
			return true
		}
		previousLag = p.Lag()
	}
	return false
}

// maxForecast is how far a forecast may look ahead.
const maxForecast = 365 * 24 * time.Hour

// Arrival returns when a distance is covered at a speed, or zero if that is never or in the far
// future.
func Arrival(now time.Time, distance, perSecond float64) time.Time {
	if perSecond <= 0 || distance/perSecond > maxForecast.Seconds() {
		return time.Time{}
	}
	return now.Add(time.Duration(distance / perSecond * float64(time.Second)))
}
