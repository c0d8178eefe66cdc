package tracking

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Disks predicts when log directories will be full.
//
// Retention makes logs grow and shrink for ever, and many disks are always nearly full. So only a topic that is
// larger than in the whole last week counts as growing, and only until its retention deletes as much as is
// written.
type Disks struct {
	dirs SavedDisks
}

// SavedDisks are the sizes of the large topics in each log directory, by broker, path and topic. The other topics
// together have no name.
type SavedDisks map[int32]map[string]map[string]logSizes

// TopicLog is what matters of a topic besides its size.
type TopicLog struct {
	Settings cluster.TopicSettings
	// Whole is true if nothing has been deleted from the topic yet, so that all of its growth is new.
	Whole bool
}

const (
	day = 24 * time.Hour
	// minShare is the share of a log directory from which on a topic is large.
	minShare = 0.01
	// minGrowthTime is how long a topic must have been growing until a pace is known.
	minGrowthTime = 10 * time.Minute
	// maxDiskForecast limits how far ahead a time is predicted.
	maxDiskForecast = 30 * day
)

// NewDisks returns disks with the history of an earlier process, which may be nil.
func NewDisks(saved SavedDisks) *Disks { return &Disks{dirs: maps.Clone(saved)} }

// Saved returns the history. It is immutable.
func (d *Disks) Saved() SavedDisks { return maps.Clone(d.dirs) }

// Observe adds the sizes that were read from a broker, and predicts when its log directories will be full.
func (d *Disks) Observe(broker int32, dirs []cluster.LogDir, now time.Time, log func(topic string) TopicLog) {
	current := make(map[string]map[string]logSizes, len(dirs))
	for i := range dirs {
		dir := &dirs[i]
		current[dir.Path] = observeDir(dir, d.dirs[broker][dir.Path], now, log)
		slices.SortFunc(dir.Growing, func(a, b cluster.GrowingTopic) int {
			return cmp.Or(cmp.Compare(b.Rate, a.Rate), cmp.Compare(a.Topic, b.Topic))
		})
		dir.Full = full(dir, now)
	}
	if d.dirs == nil {
		d.dirs = SavedDisks{}
	}
	d.dirs[broker] = current
}

// Forget removes the history of the brokers that a snapshot lacks, or that were removed from the cluster.
func (d *Disks) Forget(s *cluster.Snapshot) {
	// A poll that could not list the brokers is no evidence that they were removed.
	if len(s.Brokers) == 0 {
		return
	}
	maps.DeleteFunc(d.dirs, func(id int32, _ map[string]map[string]logSizes) bool {
		b := s.Broker(id)
		return b == nil || s.IsDecommissioned(b)
	})
}

// observeDir sets the growing topics of a directory, and returns the new history.
func observeDir(dir *cluster.LogDir, before map[string]logSizes, now time.Time, log func(topic string) TopicLog) map[string]logSizes {
	current := map[string]logSizes{}
	observe := func(topic string, logs cluster.TopicLogs, l TopicLog) {
		sizes := before[topic].with(now, logs.Bytes)
		current[topic] = sizes
		rate, since := sizes.growth(l.Whole)
		if rate > 0 {
			until := growsUntil(since, now, l)
			if limit := l.Settings.RetentionBytes * int64(logs.Replicas); limit > 0 && l.Settings.Deletes() {
				full := now.Add(seconds(float64(max(limit-logs.Bytes, 0)) / rate))
				until = slices.MinFunc([]time.Time{until, full}, time.Time.Compare)
			}
			dir.Growing = append(dir.Growing, cluster.GrowingTopic{Topic: topic, Rate: rate, Until: until})
		}
	}
	rest := TopicLog{Whole: true}
	var restLogs cluster.TopicLogs
	minSize := int64(minShare * float64(dir.Size()))
	for topic, logs := range dir.Logs {
		l := log(topic)
		if logs.Bytes >= minSize {
			observe(topic, logs, l)
			continue
		}
		restLogs.Bytes += logs.Bytes
		rest.Whole = rest.Whole && l.Whole
		if l.Settings.RetentionTime > rest.Settings.RetentionTime {
			rest.Settings = l.Settings
		}
	}
	if restLogs.Bytes > 0 {
		observe("", restLogs, rest)
	}
	return current
}

// full returns when a directory will be full, or zero.
func full(dir *cluster.LogDir, now time.Time) time.Time {
	if dir.Total == 0 {
		return time.Time{}
	}
	growing := slices.SortedFunc(slices.Values(dir.Growing), func(a, b cluster.GrowingTopic) int { return a.Until.Compare(b.Until) })
	rate := 0.0
	for _, g := range growing {
		rate += g.Rate
	}
	free := float64(dir.Usable)
	at := now
	for _, g := range growing {
		if end := at.Add(seconds(free / rate)); !end.After(g.Until) {
			return end
		}
		free -= rate * g.Until.Sub(at).Seconds()
		rate -= g.Rate
		at = g.Until
	}
	return time.Time{}
}

func seconds(s float64) time.Duration {
	return time.Duration(min(s, (2*maxDiskForecast).Seconds()) * float64(time.Second))
}

// logSizes are sizes of a topic in a directory, the oldest first: all of the last hour, the largest ones of every
// three hours of the last day, and the largest ones of the days before.
type logSizes []logSize

type logSize struct {
	at    time.Time
	bytes int64
}

// maxSizeAge is how long sizes are remembered: longer than most topics are retained.
const maxSizeAge = 35 * day

// with returns the sizes with a new one. The old ones do not change.
func (s logSizes) with(now time.Time, bytes int64) (kept logSizes) {
	for _, next := range append(slices.Clip(s), logSize{now, bytes}) {
		step := time.Duration(1)
		switch age := now.Sub(next.at); {
		case age > maxSizeAge:
			continue
		case age > day:
			step = day
		case age > time.Hour:
			step = 3 * time.Hour
		}
		n := len(kept)
		isStart := n == 1 && now.Sub(kept[0].at) < day // of a new topic
		if n == 0 || isStart || !kept[n-1].at.Truncate(step).Equal(next.at.Truncate(step)) {
			kept = append(kept, next)
		} else if next.bytes > kept[n-1].bytes {
			kept[n-1] = next
		}
	}
	return kept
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

// largest returns the largest size of a period, whose limits are ages.
func (s logSizes) largest(from, to time.Duration) (largest logSize, known bool) {
	now := s.last().at
	for _, size := range s {
		if age := now.Sub(size.at); age >= from && age < to && size.bytes >= largest.bytes {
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

// significant is how much a topic must exceed its largest size of the last week. Smaller changes come and go.
const significant = 1.05

// growth returns the bytes per second by which the topic grows beyond all that it had in the last week, and
// since when. Most topics grow at some hours only, so after a day, the largest sizes of the days count.
func (s logSizes) growth(whole bool) (rate float64, since time.Time) {
	last := s.last()
	today, _ := s.largest(0, day)
	yesterday, known := s.largest(day, 2*day)
	week, weekKnown := s.largest(2*day, 9*day)
	switch {
	case !known && !whole, known && today.bytes <= yesterday.bytes:
		return 0, since
	case known && (weekKnown || whole) && yesterday.bytes > week.bytes:
		rate = float64(today.bytes-yesterday.bytes) / max(today.at.Sub(yesterday.at), day).Seconds()
		since = last.at.Add(-time.Duration(s.daysOfGrowth()) * day)
		if age := seconds(float64(last.bytes) / rate); whole && last.at.Sub(since) < age {
			since = last.at.Add(-age)
		}
		return rate, since
	case float64(last.bytes) < significant*float64(max(yesterday.bytes, week.bytes)):
		return 0, since
	}
	start := s[0]
	hour := last
	for _, size := range slices.Backward(s) {
		if known && size.bytes <= yesterday.bytes {
			start = size
			break
		}
		if last.at.Sub(size.at) <= time.Hour {
			hour = size
		}
	}
	if last.at.Sub(start.at) < minGrowthTime {
		return 0, since
	}
	since = start.at
	if average := pace(start, last); !known && average > 0 { // it was there before
		since = last.at.Add(-seconds(float64(last.bytes) / average))
	}
	return min(pace(start, last), pace(hour, last)), since
}

// daysOfGrowth returns for how many days the largest size of each has exceeded that of the day before.
func (s logSizes) daysOfGrowth() int {
	larger, _ := s.largest(0, day)
	for days := 1; ; days++ {
		size, known := s.largest(time.Duration(days)*day, time.Duration(days+1)*day)
		if !known || size.bytes >= larger.bytes {
			return days
		}
		larger = size
	}
}

// growsUntil returns until when a growth is expected to go on: for twice as long as it has lasted, and until
// retention has replaced what was written before.
func growsUntil(since, now time.Time, l TopicLog) time.Time {
	until := now.Add(min(2*now.Sub(since), 2*maxDiskForecast))
	if !l.Settings.Deletes() || l.Settings.RetentionTime <= 0 {
		return until
	}
	replaced := since.Add(l.Settings.RetentionTime)
	switch {
	case !l.Whole && replaced.Add(day).Before(now): // more is written every day
		return until
	case replaced.Before(now):
		return now
	case replaced.Before(until):
		return replaced
	default:
		return until
	}
}

// TopicLogs returns what metadata says about the logs of topics. The metadata may be nil.
func TopicLogs(metadata *cluster.TopicMetadata) func(topic string) TopicLog {
	return func(topic string) TopicLog {
		t := metadata.Topic(topic)
		if t == nil {
			return TopicLog{}
		}
		isShortened := slices.ContainsFunc(t.Partitions, func(p cluster.Partition) bool { return !p.Start.Known() || p.Start.Int() > 0 })
		return TopicLog{Settings: t.Settings, Whole: !isShortened}
	}
}
