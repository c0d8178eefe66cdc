// Package disks predicts when the disks of brokers will be full.
package disks

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/lists"
)

// Forecaster predicts when the disks of brokers will be full.
//
// Retention makes logs grow and shrink for ever, and many disks are always nearly full. So the forecast looks at each
// large topic; see forecast. Its backstop looks at nothing but the free space; see fullSoon.
type Forecaster struct {
	saved Saved
	// known contains what the last reading of each broker knew besides the sizes. It is not saved.
	known map[int32]map[contentKey]knownContent
}

// contentKey identifies a topic or the like on one of the disks of a broker.
type contentKey struct{ path, name string }

type knownContent struct {
	log     TopicLog
	batches batches
	// missing is how much the broker had yet to copy. It is only set for usedSpace.
	missing int64
}

// Saved are the sizes of the large topics on each disk, by broker, path of its first log directory, and topic.
// It also has the sizes of cluster.SmallTopics, cluster.OtherFiles, usedSpace and peaks.
type Saved map[int32]map[string]map[string]logSizes

const (
	day = 24 * time.Hour
	// minShare is the share of the logs on a disk from which on a topic is large.
	minShare = 0.01
	// usedSpace stands for everything on a disk. No topic can have this name.
	usedSpace = "(used)"
	// peaks stands for the used space before each large deletion of the last peakMemory.
	peaks      = "(peaks)"
	peakMemory = 6 * time.Hour
	// onlyLogs marks a disk whose usedSpace lacks other files, because the broker does not report its free space.
	onlyLogs = "(only logs)"
	// sharedWith, followed by a path, is another log directory that seems to be on the disk.
	sharedWith = "(shared)"
	// copyOf, followed by a topic, marks that a new replica of the topic was being copied at the last reading.
	copyOf = "(copy)"
	// retentionOf, followed by a topic, has the last known retention in seconds instead of a size.
	retentionOf = "(retention)"
)

// NewForecaster returns a Forecaster with the sizes of an earlier process, which may be nil.
func NewForecaster(saved Saved) *Forecaster {
	d := &Forecaster{saved: Saved{}, known: map[int32]map[contentKey]knownContent{}}
	maps.Copy(d.saved, saved)
	return d
}

// Saved returns the sizes. They are immutable.
func (d *Forecaster) Saved() Saved { return maps.Clone(d.saved) }

// Observe adds the sizes that were read from a broker, and predicts when its log directories will be full.
func (d *Forecaster) Observe(broker int32, dirs []cluster.LogDir, now time.Time, log func(topic string) TopicLog) {
	saved := map[string]map[string]logSizes{}
	known := map[contentKey]knownContent{}
	for _, disk := range cluster.Disks(dirs) {
		r := diskReading{
			disk:        &disk.LogDir,
			now:         now,
			before:      d.saved[broker][disk.Path],
			sizes:       map[string]logSizes{},
			knownBefore: d.known[broker],
			known:       known,
		}
		r.addDirectories(disk.Paths[1:])
		r.addTopics(log)
		r.addSpace()
		saved[disk.Path] = r.sizes
		slices.SortFunc(disk.Growing, func(a, b cluster.GrowingTopic) int {
			return cmp.Or(cmp.Compare(b.Rate, a.Rate), cmp.Compare(a.Topic, b.Topic))
		})
		for i := range dirs {
			if slices.Contains(disk.Paths, dirs[i].Path) {
				dirs[i].Growing = disk.Growing
				dirs[i].Full = disk.Full
				dirs[i].LeastUsable = disk.LeastUsable
			}
		}
	}
	d.saved[broker] = saved
	d.known[broker] = known
}

// Forget removes the sizes of the brokers that a snapshot lacks, or that were removed from the cluster.
func (d *Forecaster) Forget(s *cluster.Snapshot) {
	// A poll that could not list the brokers is no evidence that they were removed.
	if len(s.Brokers) == 0 {
		return
	}
	for id := range d.saved {
		if b := s.Broker(id); b == nil || s.IsDecommissioned(b) {
			delete(d.saved, id)
			delete(d.known, id)
		}
	}
}

// diskReading adds one reading of a disk to the sizes before, and predicts when the disk will be full.
type diskReading struct {
	disk *cluster.LogDir
	now  time.Time

	before      map[string]logSizes
	sizes       map[string]logSizes
	knownBefore map[contentKey]knownContent
	known       map[contentKey]knownContent
	// missing is how much the broker has yet to copy from others.
	missing int64
	// isRegrouped is true if a log directory has joined or left the disk since the last reading. That happens when a
	// directory fails or returns, when two disks are equally full, or when an upgrade reveals the free space.
	isRegrouped bool
}

// addDirectories marks the further directories that share the disk. If they have changed, it forgets the sizes of
// other files, which are what the logs of all directories leave of the used space.
func (r *diskReading) addDirectories(sharing []string) {
	for _, path := range sharing {
		r.sizes[sharedWith+path] = logSizes{{at: r.now}}
		r.isRegrouped = r.isRegrouped || len(r.before[sharedWith+path]) == 0
	}
	for name := range r.before {
		if strings.HasPrefix(name, sharedWith) && len(r.sizes[name]) == 0 {
			r.isRegrouped = true
		}
	}
	if r.isRegrouped {
		r.before = maps.Clone(r.before)
		delete(r.before, cluster.OtherFiles)
	}
}

// addTopics adds each large topic, and the small ones together.
func (r *diskReading) addTopics(log func(topic string) TopicLog) {
	small := TopicLog{Whole: true}
	smallBytes := int64(0)
	minSize := max(int64(minShare*float64(r.disk.Size())), 1)
	for topic, logs := range r.disk.Logs {
		l := log(topic).or(r.knownBefore[r.key(topic)].log)
		r.missing += l.missing(logs)
		if logs.Bytes >= minSize || r.wasLarge(topic, minSize) {
			r.addLargeTopic(topic, l, minSize)
			continue
		}
		smallBytes += logs.Bytes
		if logs.Bytes == 0 {
			continue
		}
		small.Whole = small.Whole && l.keepsAll()
		if kept := l.Settings.OnDisk().Time; kept > small.Settings.RetentionTime {
			small.Settings = cluster.TopicSettings{CleanupPolicy: "delete", RetentionTime: kept}
		}
	}
	if smallBytes > 0 {
		r.add(cluster.SmallTopics, r.before[cluster.SmallTopics], cluster.TopicLogs{Bytes: smallBytes}, small)
	}
}

// wasLarge reports whether a topic was large in the last week, such as one that is loaded each Sunday.
func (r *diskReading) wasLarge(topic string, minSize int64) bool {
	if len(r.before[topic]) == 0 {
		return false
	}
	week, _ := r.before[topic].largest(0, 9*day)
	return week.bytes >= minSize
}

func (r *diskReading) addLargeTopic(topic string, l TopicLog, minSize int64) {
	logs := r.disk.Logs[topic]
	before := r.before[topic]
	if used := r.before[usedSpace]; len(before) == 0 && len(used) > 0 {
		// The topic was small or absent at the last reading.
		before = flatSizes(used.last().at, minSize)
	}
	keptBefore := r.replaceRetention(topic, l.Settings.OnDisk().Time)
	isRaised := keptBefore > 0 && l.Settings.OnDisk().Time > keptBefore
	if isRaised && !l.keepsAll() && before.hasRisen(day) {
		// Nothing is deleted until the oldest message reaches the new retention, as in a new topic of that age.
		before = grownSizes(r.now, logs.Bytes, keptBefore)
	}
	if len(r.before[copyOf+topic]) > 0 && !l.IsAdded {
		// The copy may have become larger than expected.
		before = flatSizes(before.last().at, logs.Bytes)
	}
	if !l.IsAdded || r.fillsDisk(before, logs, l) {
		r.add(topic, before, logs, l)
		return
	}
	r.known[r.key(topic)] = knownContent{log: l}
	r.sizes[copyOf+topic] = logSizes{{r.now, logs.Bytes}}
	// A copy ends at a known size. Afterwards, it must not look like a growth of the topic.
	sizes := before.with(r.now, logs.Bytes).recent(time.Hour, 1)
	r.sizes[topic] = append(flatSizes(sizes[0].at.Add(-time.Hour), logs.Bytes+l.missing(logs)), sizes...)
	if rate := sizes.writePace(); rate > 0 {
		lasts := timeToGrow(l.missing(logs), rate)
		r.disk.Growing = append(r.disk.Growing, cluster.GrowingTopic{Topic: topic, Rate: rate, Until: r.now.Add(lasts), IsCopied: true})
	}
}

// replaceRetention saves the retention of a topic, and returns the one before. Zero means unknown.
func (r *diskReading) replaceRetention(topic string, kept time.Duration) (before time.Duration) {
	if saved := r.before[retentionOf+topic]; len(saved) > 0 {
		before = time.Duration(saved.last().bytes) * time.Second
	}
	kept = cmp.Or(kept, before)
	if kept > 0 {
		r.sizes[retentionOf+topic] = logSizes{{r.now, int64(kept.Seconds())}}
	}
	return before
}

// fillsDisk reports whether a topic was expected to fill the disk at the last reading.
func (r *diskReading) fillsDisk(before logSizes, logs cluster.TopicLogs, l TopicLog) bool {
	if len(before) == 0 || r.disk.Total == 0 {
		return false
	}
	rate, lasts := before.forecast(l, logs.Replicas, nil)
	return rate*lasts.Seconds() > float64(r.disk.Usable)
}

func (r *diskReading) key(name string) contentKey { return contentKey{r.disk.Path, name} }

func (r *diskReading) add(name string, before logSizes, logs cluster.TopicLogs, l TopicLog) {
	// The logs of a directory that joins the disk are not growth.
	if r.isRegrouped {
		before = before.scaledTo(logs.Bytes)
	}
	sizes := before.with(r.now, logs.Bytes)
	batches := r.knownBefore[r.key(name)].batches.with(sizes)
	// Other files also seem to jump when logs are deleted that were wrongly attributed to this disk.
	if n := len(batches); name == cluster.OtherFiles && n > 0 && r.before[usedSpace].fellAt(batches[n-1].at) {
		batches = batches[:n-1]
	}
	r.sizes[name] = sizes
	r.known[r.key(name)] = knownContent{log: l, batches: batches}
	rate, lasts := sizes.forecast(l, logs.Replicas, batches)
	if lasts > 0 {
		r.disk.Growing = append(r.disk.Growing, cluster.GrowingTopic{Topic: name, Rate: rate, Until: r.now.Add(lasts)})
	}
}

// addSpace adds what is on the disk besides the topics, and predicts when it will be full.
func (r *diskReading) addSpace() {
	disk := r.disk
	used := r.before[usedSpace]
	switch {
	case disk.Total == 0, disk.IsEstimated:
		r.sizes[onlyLogs] = logSizes{{r.now, disk.Size()}}
	case len(r.before[onlyLogs]) > 0:
		// The broker was upgraded. The other files have always been there.
		used = nil
	}
	if disk.Total == 0 {
		r.sizes[usedSpace] = logSizes{{r.now, disk.Size()}}
		return
	}
	if other := disk.OtherFiles(); other > 0 {
		r.add(cluster.OtherFiles, r.before[cluster.OtherFiles], cluster.TopicLogs{Bytes: other}, TopicLog{})
	}
	used = used.with(r.now, disk.Total-disk.Usable).recent(day, 2)
	r.sizes[usedSpace] = used
	peak, _ := used.largest(0, day)
	disk.LeastUsable = disk.Total - peak.bytes
	disk.Full = fullByGrowth(disk, r.now)
	r.known[r.key(usedSpace)] = knownContent{missing: r.missing}
	soon := fullSoon(used, disk.Usable, r.missing, r.knownBefore[r.key(usedSpace)].missing)
	r.addPeak(used)
	if soon.IsZero() || r.isSawTooth(used.last()) {
		return
	}
	if disk.Full.IsZero() || soon.Before(disk.Full) {
		disk.Full = soon
	}
}

// addPeak keeps the recent peaks, and adds the previous reading if the free space has since risen by an eighth.
func (r *diskReading) addPeak(used logSizes) {
	all := slices.Clone(r.before[peaks].since(r.now.Add(-peakMemory)))
	previous := used.recent(0, 2)[0]
	if previous.bytes-used.last().bytes > (r.disk.Total-previous.bytes)/8 {
		all = append(all, previous)
	}
	if len(all) > 0 {
		r.sizes[peaks] = all
	}
}

// isSawTooth reports whether the disk has twice been about as full as it is now, and has then been freed. Retention will
// do that again. A single deletion may have been a person's.
func (r *diskReading) isSawTooth(used logSize) bool {
	similar := lists.Count(r.sizes[peaks], func(peak logSize) bool { return used.bytes-peak.bytes < r.disk.Usable/4 })
	return similar >= 2
}

// fullSoon returns when a disk will be full, if it has lost a fifth of its free space within a quarter of an hour, and
// the last reading leaves less than an hour, too. Otherwise it returns zero. Missing is what the broker has yet to copy,
// and missingBefore is the same at the reading before.
func fullSoon(used logSizes, free, missing, missingBefore int64) time.Time {
	used = used.recent(16*time.Minute, 2)
	if len(used) < 2 {
		return time.Time{}
	}
	last := used.last()
	lowest := slices.MinFunc(used, func(a, b logSize) int { return cmp.Compare(a.bytes, b.bytes) })
	previous := used[len(used)-2]
	// A new broker fills much of its disk in minutes, and then stops.
	if missing > (last.bytes-previous.bytes)/20 && missing < free {
		return time.Time{}
	}
	// The rest of a copy that has just ended says nothing about further growth.
	if missing < free {
		previous.bytes += max(missingBefore-missing, 0)
	}
	rate := pace(previous, last)
	// A small rise after a deletion counts only as far as it exceeds what was deleted.
	if i := used.lastFall(); i > 0 && last.bytes-used[i].bytes < free/4 {
		rate = min(rate, pace(used[i-1], last))
	}
	if rate <= 0 || last.bytes-lowest.bytes < free/4 || timeToGrow(free, rate) > time.Hour {
		return time.Time{}
	}
	return last.at.Add(timeToGrow(free, rate))
}

// fullByGrowth returns when what grows on a disk will have filled it, or zero.
func fullByGrowth(disk *cluster.LogDir, now time.Time) time.Time {
	growing := slices.SortedFunc(slices.Values(disk.Growing), func(a, b cluster.GrowingTopic) int { return a.Until.Compare(b.Until) })
	rate := 0.0
	for _, g := range growing {
		rate += g.Rate
	}
	free := float64(disk.Usable)
	at := now
	for _, g := range growing {
		grows := rate * g.Until.Sub(at).Seconds()
		if grows > free {
			return at.Add(timeToGrow(int64(free), rate))
		}
		free -= grows
		rate -= g.Rate
		at = g.Until
	}
	return time.Time{}
}
