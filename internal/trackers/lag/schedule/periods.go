package schedule

import (
	"slices"
	"time"
)

const (
	day  = 24 * time.Hour
	week = 7 * day

	// maxPeriods limits the periods that are remembered of a group.
	maxPeriods = 128
	// clockJitter is how far a daily or weekly period may be off the beat. It covers the change to daylight saving time.
	clockJitter = 75 * time.Minute
)

// Period lasts from the writing of a message that then misses the objective of a group until the group is on time again.
type Period struct {
	Start time.Time `json:"start"`
	// Length is the highest age that the oldest unread message reached.
	Length time.Duration `json:"length"`
}

// Periods are the past periods of a group, sorted by their start. They are immutable.
type Periods []Period

// usual returns the usual length of a period that starts at a time: that of two earlier periods that lead up to it at even
// intervals. It returns 0 if there is no such schedule.
//
// Among many outages, some pair always matches by chance. So the pair must look like a schedule: messages wait for most
// of the time, as for a job, or the two periods are alike, and are daily, weekly or the last ones, and are not
// outnumbered by periods that fit no schedule.
func (all Periods) usual(start time.Time) (usual time.Duration) {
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
			isLoad := !isJob && length > usual && isRegular && first.isLike(second) && all.isSchedule(Period{Start: start, Length: length}, interval)
			if isJob || isLoad {
				usual = max(usual, length)
				hasJob = hasJob || isJob
			}
		}
	}
	// The longer periods of a job are outages.
	if hasJob {
		return usual
	}
	return all.reachedTwice(usual + 2*slack(usual))
}

func (p Period) isLike(other Period) bool {
	return (p.Length - other.Length).Abs() <= min(p.Length, other.Length)/2
}

// certainBeats is how many earlier periods at even intervals are too many to be chance.
const certainBeats = 4

// isSchedule reports whether a new period that follows two others at an interval is more than chance. At least half of
// the periods of a comparable length must belong to a series, unless this series is long. Three periods at another
// interval may be chance as well, so it takes four for such a series to count.
func (all Periods) isSchedule(next Period, interval time.Duration) bool {
	series := all.before(next, interval)
	if len(series) == certainBeats {
		return true
	}
	isScheduled := map[Period]bool{}
	mark := func(p Period, earlier Periods, needed int) {
		for _, p := range append(earlier, p) {
			isScheduled[p] = isScheduled[p] || len(earlier) >= needed
		}
	}
	mark(next, series, 2)
	for i, p := range all[1:] {
		mark(p, all[:i+1].before(p, interval), 2)
		mark(p, all[:i+1].before(p, p.Start.Sub(all[i].Start)), 3)
		mark(p, all[:i+1].before(p, day), 3)
	}
	votes := 1
	for _, p := range all {
		switch {
		case p.Length > 3*next.Length, 3*p.Length < next.Length:
		case isScheduled[p]:
			votes++
		default:
			votes--
		}
	}
	return votes >= 0
}

// before returns up to certainBeats periods that are like a period, and lead up to it at an interval.
func (all Periods) before(p Period, interval time.Duration) (series Periods) {
	for start := p.Start; len(series) < certainBeats; {
		near := all.around(start.Add(-interval), jitter(p.Length, interval))
		i := slices.IndexFunc(near, p.isLike)
		if i < 0 {
			break
		}
		series = append(series, near[i])
		start = near[i].Start
	}
	return series
}

// reachedTwice returns the second longest of the periods up to a length. Loads vary, so the last two may be short ones.
func (all Periods) reachedTwice(limit time.Duration) (second time.Duration) {
	var longest time.Duration
	for _, p := range all {
		if p.Length <= limit {
			second = max(second, min(longest, p.Length))
			longest = max(longest, p.Length)
		}
	}
	return second
}

// longest returns the length of the longest period that may become part of a schedule with one that starts at a time.
func (all Periods) longest(start time.Time) (longest time.Duration) {
	for _, p := range all {
		if start.Sub(p.Start) <= maxInterval(p.Length) {
			longest = max(longest, p.Length)
		}
	}
	return longest
}

// around returns the periods that start at most a distance before or after a time.
func (all Periods) around(at time.Time, distance time.Duration) Periods {
	return all[all.search(at.Add(-distance)):all.search(at.Add(distance))]
}

// search returns the index of the first period that does not start before a time.
func (all Periods) search(at time.Time) int {
	i, _ := slices.BinarySearchFunc(all, at, func(p Period, at time.Time) int { return p.Start.Compare(at) })
	return i
}

// with returns the periods and a new one, without those that are too old for a schedule.
func (all Periods) with(added Period) Periods {
	added.Start = added.Start.Truncate(time.Second)
	added.Length = added.Length.Truncate(time.Second)
	all = slices.Insert(slices.Clone(all), all.search(added.Start), added)
	all = slices.DeleteFunc(all, func(p Period) bool { return added.Start.Sub(p.Start) > 2*maxInterval(p.Length) })
	return all[max(len(all)-maxPeriods, 0):]
}

// LongestUsual returns the longest time that is not much longer than a usual one.
func LongestUsual(usual time.Duration) time.Duration { return usual + slack(usual) }

// slack is a quarter of a short period, two hours of one up to 20 hours, and a tenth of a longer one.
func slack(length time.Duration) time.Duration { return min(length/4, max(2*time.Hour, length/10)) }

// jitter returns how far the start of a period may be off the beat.
func jitter(length, interval time.Duration) time.Duration {
	if isDayOrWeek(interval) {
		return max(slack(length), clockJitter)
	}
	return max(min(slack(length), interval/4), 0)
}

func isDayOrWeek(interval time.Duration) bool {
	return min((interval-day).Abs(), (interval-week).Abs()) <= clockJitter
}

// maxInterval returns the longest interval of a schedule. Short periods that are weeks apart are outages.
func maxInterval(length time.Duration) time.Duration { return max(week+day, 3*length) }
