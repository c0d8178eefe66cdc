package tracking

import (
	"slices"
	"time"
)

const (
	week = 7 * day

	// maxWaits limits the waits that are remembered of a group.
	maxWaits = 128
	// clockJitter is how far a daily or weekly wait may be off the beat. It covers the change to daylight saving time.
	clockJitter = 75 * time.Minute
)

// Wait lasts from the writing of a message that then misses the objective of a group until the group is on time again.
type Wait struct {
	Start time.Time `json:"start"`
	// Length is the highest age that the oldest unread message reached.
	Length time.Duration `json:"length"`
}

// Waits are the past waits of a group, sorted by their start. They are immutable.
type Waits []Wait

// usual returns the usual length of a wait that starts at a time: that of two earlier waits that lead up to it at even
// intervals. It returns 0 if there is no such rhythm.
//
// Among many outages, some pair is always on the beat. So the pair must look like a schedule: messages wait for most
// of the time, as for a job, or the two waits are alike, and are daily, weekly or the last ones, and are not
// outnumbered by waits that fit no schedule.
func (all Waits) usual(start time.Time) (usual time.Duration) {
	hasJob := false
	// Going back in time finds a job first, after which few loads are long enough to need the costly isSchedule.
	for i, second := range slices.Backward(all) {
		interval := start.Sub(second.Start)
		beat := second.Start.Add(-interval)
		isJob := interval <= 2*second.Length
		for _, first := range all[:i].around(beat, jitter(second.Length, interval)) {
			length := min(first.Length, second.Length)
			if first.Start.Sub(beat).Abs() > jitter(length, interval) || interval > maxInterval(length) {
				continue
			}
			isRegular := isDayOrWeek(interval) || first == all[len(all)-2]
			isLoad := !isJob && length > usual && isRegular && first.isLike(second) && all.isSchedule(Wait{Start: start, Length: length}, interval)
			if isJob || isLoad {
				usual = max(usual, length)
				hasJob = hasJob || isJob
			}
		}
	}
	// The longer waits of a job are outages.
	if hasJob {
		return usual
	}
	return all.reachedTwice(usual + 2*slack(usual))
}

func (w Wait) isLike(other Wait) bool {
	return (w.Length - other.Length).Abs() <= min(w.Length, other.Length)/2
}

// certainBeats is how many earlier waits at even intervals are too many to be chance.
const certainBeats = 4

// isSchedule reports whether a new wait that follows two others at an interval is more than chance. At least half of
// the waits of a comparable length must belong to such a series, unless this series is long.
func (all Waits) isSchedule(next Wait, interval time.Duration) bool {
	series := all.before(next, interval)
	if len(series) == certainBeats {
		return true
	}
	isScheduled := map[Wait]bool{}
	mark := func(w Wait, earlier Waits) {
		for _, w := range append(earlier, w) {
			isScheduled[w] = isScheduled[w] || len(earlier) >= 2
		}
	}
	mark(next, series)
	for i, w := range all[1:] {
		for _, interval := range []time.Duration{w.Start.Sub(all[i].Start), day, week} {
			mark(w, all[:i+1].before(w, interval))
		}
	}
	votes := 1
	for _, w := range all {
		switch {
		case w.Length > 3*next.Length, 3*w.Length < next.Length:
		case isScheduled[w]:
			votes++
		default:
			votes--
		}
	}
	return votes >= 0
}

// before returns up to certainBeats waits that are like a wait, and lead up to it at an interval.
func (all Waits) before(w Wait, interval time.Duration) (series Waits) {
	for start := w.Start; len(series) < certainBeats; {
		near := all.around(start.Add(-interval), jitter(w.Length, interval))
		i := slices.IndexFunc(near, w.isLike)
		if i < 0 {
			break
		}
		series = append(series, near[i])
		start = near[i].Start
	}
	return series
}

// reachedTwice returns the second longest of the waits up to a length. Loads vary, so the last two may be short ones.
func (all Waits) reachedTwice(limit time.Duration) (second time.Duration) {
	var longest time.Duration
	for _, w := range all {
		if w.Length <= limit {
			second = max(second, min(longest, w.Length))
			longest = max(longest, w.Length)
		}
	}
	return second
}

// longest returns the length of the longest wait that may become part of a rhythm with one that starts at a time.
func (all Waits) longest(start time.Time) (longest time.Duration) {
	for _, w := range all {
		if start.Sub(w.Start) <= maxInterval(w.Length) {
			longest = max(longest, w.Length)
		}
	}
	return longest
}

// around returns the waits that start at most a distance before or after a time.
func (all Waits) around(at time.Time, distance time.Duration) Waits {
	return all[all.search(at.Add(-distance)):all.search(at.Add(distance))]
}

// search returns the index of the first wait that does not start before a time.
func (all Waits) search(at time.Time) int {
	i, _ := slices.BinarySearchFunc(all, at, func(w Wait, at time.Time) int { return w.Start.Compare(at) })
	return i
}

// with returns the waits and a new one, without those that are too old for a rhythm.
func (all Waits) with(added Wait) Waits {
	added.Start = added.Start.Truncate(time.Second)
	added.Length = added.Length.Truncate(time.Second)
	all = slices.Insert(slices.Clone(all), all.search(added.Start), added)
	all = slices.DeleteFunc(all, func(w Wait) bool { return added.Start.Sub(w.Start) > 2*maxInterval(w.Length) })
	return all[max(len(all)-maxWaits, 0):]
}

// longestUsual returns the longest time that is not much longer than a usual one.
func longestUsual(usual time.Duration) time.Duration { return usual + slack(usual) }

// slack is a quarter of a short wait, two hours of one up to 20 hours, and a tenth of a longer one.
func slack(length time.Duration) time.Duration { return min(length/4, max(2*time.Hour, length/10)) }

// jitter returns how far the start of a wait may be off the beat.
func jitter(length, interval time.Duration) time.Duration {
	if isDayOrWeek(interval) {
		return max(slack(length), clockJitter)
	}
	return max(min(slack(length), interval/4), 0)
}

func isDayOrWeek(interval time.Duration) bool {
	return min((interval-day).Abs(), (interval-week).Abs()) <= clockJitter
}

// maxInterval returns the longest interval of a rhythm. Short waits that are weeks apart are outages.
func maxInterval(length time.Duration) time.Duration { return max(week+day, 3*length) }
