package oldformat

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"time"
)

// GroupFormat must be written as the "format" of each consumer group. All releases take a group without it for one of 0.1.0.
const GroupFormat = 1

const (
	day  = 24 * time.Hour
	week = 7 * day
	// defaultMaxLag stands in for the objective of a group, which the state file does not contain.
	defaultMaxLag = 15 * time.Minute
	// minPeak and maxPeaks select the hours that become periods of lag. A group has room for 128 periods.
	minPeak  = time.Minute
	maxPeaks = 64
)

type period struct {
	Start  time.Time     `json:"start"`
	Length time.Duration `json:"length"`
}

// startsWithFormat recognizes a current group without splitting it, because a file can have 70,000 of them.
var startsWithFormat = regexp.MustCompile(`^\{\s*"format"`)

// convertGroup converts a consumer group of 0.1.0.
func convertGroup(group *node) {
	if startsWithFormat.Match(group.raw) || group.at("format") != nil {
		return
	}
	group.set("format", GroupFormat)
	lastActive := latest(group.at("members").time(), group.at("committed").time())
	if lastActive.Sub(group.at("known").time()) >= day {
		group.set("established", true)
	}
	convertConsumedTopics(group)
	if hours := group.take("usual").as[[]int32](); len(hours) > 0 {
		group.set("waits", periodsOfHours(group, hours))
	}
}

// convertConsumedTopics converts the topics of the members, which 0.1.0 only stored if the group had offsets in other
// topics too. Otherwise it consumes every topic that the file names, and the first poll with members adds the rest.
func convertConsumedTopics(group *node) {
	if len(group.at("consumed").list()) > 0 {
		group.set("knows_topics", true)
		return
	}
	topics := group.at("topics").as[[]string]()
	topics = slices.AppendSeq(topics, maps.Keys(group.at("expected_loss").byKey()))
	slices.Sort(topics)
	if group.at("expected").isTrue() && len(topics) > 0 {
		group.set("consumed", slices.Compact(topics))
	}
}

// periodsOfHours enters each peak twice, so that it is a schedule.
func periodsOfHours(group *node, hours []int32) []period {
	peaks := findPeaks(group, hours)
	slices.SortStableFunc(peaks, func(a, b period) int { return cmp.Compare(b.Length, a.Length) })
	var periods []period
	for _, peak := range peaks[:min(len(peaks), maxPeaks)] {
		earlier := period{Start: peak.Start.Add(-max(week, peak.Length)), Length: peak.Length}
		periods = append(periods, earlier, peak)
	}
	slices.SortFunc(periods, func(a, b period) int { return a.Start.Compare(b.Start) })
	return periods
}

// findPeaks reads how many seconds messages waited in each hour of the last week. Each peak is the end of a period.
func findPeaks(group *node, hours []int32) []period {
	lengthIn := func(hour time.Time) time.Duration {
		return time.Duration(hours[uint64(hour.Unix()/3600)%uint64(len(hours))]) * time.Second
	}
	seen := group.at("seen").time()
	oldest := group.at("oldest").time()
	isBetweenRuns := !oldest.IsZero() && seen.Sub(oldest) > defaultMaxLag && group.at("late").time().IsZero()
	var peaks []period
	for before := time.Duration(0); before < week; before += time.Hour {
		hour := seen.Truncate(time.Hour).Add(-before)
		length := lengthIn(hour)
		neighbor := max(lengthIn(hour.Add(-time.Hour)), lengthIn(hour.Add(time.Hour)))
		switch {
		case length <= minPeak, neighbor > length+time.Hour/2:
		case length <= week+day:
			peaks = append(peaks, period{Start: hour.Add(time.Hour/2 - length), Length: length})
		case isBetweenRuns:
			// A period of several weeks may have ended in any week. If it is that of a job, the current period began then.
			peaks = append(peaks, period{Start: oldest.Add(-length), Length: length})
		}
	}
	return peaks
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
