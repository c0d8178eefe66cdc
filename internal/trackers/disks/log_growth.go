package disks

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// TopicLog is what matters of a topic on a broker besides its size.
type TopicLog struct {
	Settings cluster.TopicSettings
	// Whole is true if the start offsets are 0, and StartUnknown if none of them is known.
	Whole        bool
	StartUnknown bool
	// CopiedSize is the average size of the leaders' logs, while a replica on this broker is out of sync.
	CopiedSize int64
	// IsAdded is true if a reassignment has added such a replica.
	IsAdded bool
}

// or returns the log with what is unknown now taken from an earlier reading.
func (l TopicLog) or(earlier TopicLog) TopicLog {
	l.Settings = cmp.Or(l.Settings, earlier.Settings)
	if l.StartUnknown {
		l.Whole = earlier.Whole
	}
	if l.IsAdded {
		l.CopiedSize = cmp.Or(l.CopiedSize, earlier.CopiedSize)
	}
	return l
}

// missing returns how much the broker has yet to copy.
func (l TopicLog) missing(logs cluster.TopicLogs) int64 {
	return max(l.CopiedSize*int64(logs.Replicas)-logs.Bytes, 0)
}

// keepsAll reports whether nothing has been deleted from the disk yet, so that all growth of the topic is new.
// Compaction and tiered storage delete without changing the start offset.
func (l TopicLog) keepsAll() bool {
	return l.Whole && l.Settings.Local.Key == "" && !strings.Contains(l.Settings.CleanupPolicy, "compact")
}

const (
	// significant is by how much a topic must exceed its usual size. Smaller changes come and go.
	significant = 1.05
	// minGrowthTime is how long a topic must have been growing until a pace is known.
	minGrowthTime = 10 * time.Minute
	// firstDayForecast limits the forecast for a topic whose daily waves are not known yet.
	firstDayForecast = 6 * time.Hour
	// maxGrowthTime limits how far ahead a growth is predicted.
	maxGrowthTime = 60 * day
)

// forecast returns by how many bytes a second a topic grows, and for how long that is expected to go on. A topic
// that is written in batches grows although its size stands still.
func (s logSizes) forecast(l TopicLog, replicas int, b batches) (rate float64, lasts time.Duration) {
	last := s.last()
	rate, start := s.growth(l.keepsAll(), b)
	if rate <= 0 {
		return 0, 0
	}
	reaches := func(bytes int64) time.Duration { return timeToGrow(bytes-last.bytes, rate) }
	run := s.run(start, rate)
	since := s.began(run, rate, l.keepsAll())
	lasts = min(2*last.at.Sub(since), maxGrowthTime)
	yesterday, known := s.largest(day, 2*day)
	if !known && !l.keepsAll() {
		lasts = min(lasts, firstDayForecast)
	}
	// A topic that grows back to a size of the last week probably stops there again.
	week, _ := s.largest(2*day, 9*day)
	if yesterday.bytes <= week.bytes && float64(last.bytes) < significant*float64(week.bytes) {
		lasts = min(lasts, reaches(week.bytes))
	}
	retention := l.Settings.OnDisk()
	if retention.Bytes > 0 {
		limit := retention.Bytes * int64(replicas)
		// Kafka keeps a segment more than the limit. A topic that is far above it is not being deleted.
		if last.bytes/2 < limit {
			lasts = min(lasts, reaches(limit))
		}
	}
	// Once the first messages of the growth expire, retention deletes as much as is written.
	isStuck := !l.keepsAll() && run.outlasts(retention.Time)
	if retention.Time > 0 && !isStuck {
		lasts = min(lasts, since.Add(retention.Time).Sub(last.at))
	}
	return rate, lasts
}

// growth returns the bytes per second by which a topic grows beyond its daily waves, and a size from which it has.
func (s logSizes) growth(keepsAll bool, b batches) (rate float64, start logSize) {
	last := s.last()
	today, _ := s.largest(0, day)
	yesterday, known := s.largest(day, 2*day)
	if !known {
		if !keepsAll && s.isWithinPeak() {
			return 0, start
		}
		return s.paceSince(s[0], b), s[0]
	}
	// Most topics grow at some hours only, so the largest sizes of the days count.
	daily := dailyPace(yesterday, today)
	before, known := s.largest(2*day, 3*day)
	if !known && keepsAll {
		return daily, yesterday
	}
	trend := 0.0
	if known {
		trend = max(dailyPace(before, yesterday), 0)
	}
	usual := significant*float64(yesterday.bytes) + 2*trend*day.Seconds()
	if float64(last.bytes) <= usual {
		// A single day is no trend, but a working day may add many times as much as the Sunday before.
		return min(daily, 10*trend), yesterday
	}
	i := len(s) - 1
	for float64(s[i].bytes) > float64(yesterday.bytes)+trend*day.Seconds() {
		i--
	}
	// Older sizes are hours apart, so the growth may have begun much later than at this one.
	if last.at.Sub(s[i].at) > time.Hour && last.at.Sub(s[i+1].at) >= minGrowthTime {
		i++
	}
	return s.paceSince(s[i], b), s[i]
}

// paceSince returns how fast a topic has grown since a size, if it still does.
func (s logSizes) paceSince(start logSize, b batches) float64 {
	if s.last().at.Sub(start.at) < minGrowthTime {
		return 0
	}
	steady := min(pace(start, s.last()), s.writePace())
	if !b.goOn(s.last().at) {
		return steady
	}
	start.bytes += b.outlierAfter(start.at)
	return max(pace(start, s.last()), steady)
}

// run returns the sizes of a growth that includes the size start, from the last one before it.
func (s logSizes) run(start logSize, rate float64) logSizes {
	today, _ := s.largest(0, day)
	i := len(s) - len(s.since(start.at))
	for i > 0 && s[i-1].bytes < s[i].bytes && pace(s[i], today) >= rate/2 {
		i--
	}
	return s[i:]
}

// began returns when the growth in a run began. Old sizes are a day apart, so the time follows from the rate.
func (s logSizes) began(run logSizes, rate float64, keepsAll bool) time.Time {
	today, _ := s.largest(0, day)
	base := run[0]
	// A topic that has grown on all days that are known may have done so since it was empty.
	if len(run) == len(s) && today.at.Sub(base.at) > day {
		base = logSize{}
	}
	if keepsAll {
		base = logSize{}
		for _, size := range s {
			if size.bytes < today.bytes/50 {
				base.at = size.at
			}
		}
	}
	return today.at.Add(-min(today.at.Sub(base.at), timeToGrow(today.bytes-base.bytes, rate)))
}

// outlasts reports whether the growth in a run has gone on for half of a retention after that should have ended it.
// Either more is written every day, or nothing is deleted.
func (s logSizes) outlasts(retention time.Duration) bool {
	last := s.last()
	// The growth had surely begun when it had added a tenth.
	i := slices.IndexFunc(s, func(size logSize) bool { return size.bytes-s[0].bytes >= (last.bytes-s[0].bytes)/10 })
	after := s.since(s[i].at.Add(retention))
	if len(after) == 0 || last.at.Sub(after[0].at) < retention/2 {
		return false
	}
	return pace(after[0], last) > max(pace(s[i], after[0])/2, 0)
}

// timeToGrow returns how long a growth needs for some bytes.
func timeToGrow(bytes int64, rate float64) time.Duration {
	seconds := min(float64(max(bytes, 0))/rate, maxGrowthTime.Seconds())
	return time.Duration(seconds * float64(time.Second))
}

// grownSizes returns the sizes of a topic that has grown evenly to its size within a period.
func grownSizes(now time.Time, bytes int64, period time.Duration) logSizes {
	s := flatSizes(now.Add(-period), 0)
	step := min(period/4, day/2)
	for age := min(period, maxSizeAge) - step; age > 0; age -= step {
		s = append(s, logSize{now.Add(-age), int64(float64(bytes) * (1 - float64(age)/float64(period)))})
	}
	return s
}

// TopicLogs returns what a snapshot says about the logs of topics on a broker.
func TopicLogs(s *cluster.Observed, broker int32) func(topic string) TopicLog {
	metadata, _ := s.Metadata.Get()
	return func(topic string) TopicLog {
		t := metadata.Topic(topic)
		if t == nil {
			return TopicLog{StartUnknown: true}
		}
		l := TopicLog{Settings: t.Settings, Whole: true, StartUnknown: true}
		isCopied := false
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if p.Start.Known() {
				l.StartUnknown = false
				l.Whole = l.Whole && p.Start.Int() == 0
			}
			if slices.Contains(p.Replicas, broker) && slices.Contains(p.MissingReplicas(), broker) {
				isCopied = true
			}
			if slices.Contains(p.Adding, broker) && !p.InISR(broker) {
				isCopied = true
				l.IsAdded = true
			}
		}
		if isCopied {
			// Other followers may be incomplete too.
			l.CopiedSize = t.LeaderBytes / int64(len(t.Partitions))
		}
		return l
	}
}
