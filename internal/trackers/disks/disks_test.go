package disks

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

const hour = time.Hour

const week = 7 * day

// changed is when most cases change something: on a Saturday, when evenkeel knows the week.
const changed = 12*day + 5*hour

func weekly(rate schedule) simulatedLog { return simulatedLog{rate: rate, retention: week} }

// hourly writes all between two readings.
func hourly(gigabytes float64) schedule {
	return func(at time.Duration) float64 {
		if at%hour > 0 {
			return 0
		}
		return gigabytes / readingInterval.Hours()
	}
}

// withJump adds gigabytes that are written once, between two readings.
func (s schedule) withJump(when time.Duration, gigabytes float64) schedule {
	return s.then(when, constant(gigabytes/readingInterval.Hours())).then(when+readingInterval, s)
}

type logs = []simulatedLog

var randomDisks = flag.Uint64("disks", 4, "number of random disks")

// randomDisk returns a disk that is 40 to 90 % full, until something changes.
func randomDisk(t *testing.T, random *rand.Rand) (d simulatedDisk, change string, from time.Duration) {
	between := func(low, high float64) float64 { return low + (high-low)*random.Float64() }
	for range 1 + random.IntN(3) {
		l := simulatedLog{retention: []time.Duration{6 * hour, day, 3 * day, week}[random.IntN(4)], segment: gigabyte << random.IntN(3)}
		rate := between(20, 100) / l.retention.Hours()
		l.rate = []schedule{constant(rate), officeHours(2 * rate)}[random.IntN(2)]
		d.logs = append(d.logs, l)
	}
	// Without evenkeel, the disk is played much faster.
	usual := simulatedDisk{gigabytes: 1000, logs: d.logs, installed: 100 * day}
	d.gigabytes = 1000 * usual.play(t).peak / between(0.4, 0.9)
	from = 10*day + time.Duration(between(0, 7)*float64(day)).Truncate(readingInterval)
	rate := d.gigabytes / []float64{2, 10, 50, 200}[random.IntN(4)]
	l := &d.logs[0]
	switch random.IntN(7) {
	case 0:
		change = "a topic runs wild"
		l.rate = l.rate.then(from, constant(rate))
	case 1:
		change = "a new topic"
		d.logs = append(d.logs, simulatedLog{rate: constant(0).then(from, constant(rate)), retention: l.retention})
	case 2:
		change = "other files"
		d.other = constant(0).then(from, constant(rate))
	case 3:
		change = "retention is stuck"
		l.stuck = from
	case 4:
		change = "retention is raised"
		l.raised = from
	case 5:
		change = "a reassignment"
		d.logs = append(d.logs, simulatedLog{rate: l.rate, retention: l.retention, moved: from, copyTime: hour << random.IntN(4)})
	default:
		change = "nothing"
	}
	if random.IntN(5) == 0 {
		d.installed = from
	}
	return d, change, from
}

// TestForecastOutlastsChanges checks that nothing but the disk itself ends a forecast.
func TestForecastOutlastsChanges(t *testing.T) {
	whole := TopicLog{Whole: true, Settings: cluster.TopicSettings{CleanupPolicy: "delete", RetentionTime: week}}
	added := whole
	added.IsAdded = true
	copied := added
	copied.CopiedSize = 900 * gigabyte
	for name, logs := range map[string][2]TopicLog{
		"the metadata is unknown":           {whole, {StartUnknown: true}},
		"a replica is added":                {whole, added},
		"the source of the copy is unknown": {copied, added},
	} {
		disks := NewForecaster(nil)
		for at := time.Duration(0); at < 12*hour; at += readingInterval {
			bytes := int64(10 * at.Hours() * float64(gigabyte))
			dirs := []cluster.LogDir{{Total: 250 * gigabyte, Usable: 250*gigabyte - bytes, Logs: map[string]cluster.TopicLogs{"t": {Replicas: 1, Bytes: bytes}}}}
			disks.Observe(1, dirs, clustertest.T0.Add(at), func(string) TopicLog { return logs[at/(10*hour)] })
			if at > 9*hour && dirs[0].Full.IsZero() {
				t.Errorf("%s: no forecast after %s", name, at)
				break
			}
		}
	}
}

// TestUpgradeRevealsOtherFiles has a broker that begins to report its free space. Nothing grows.
func TestUpgradeRevealsOtherFiles(t *testing.T) {
	for name, old := range map[string]cluster.LogDir{
		"unknown size":    {},
		"configured size": {Total: 100 * gigabyte, Usable: 80 * gigabyte, IsEstimated: true},
	} {
		var saved Saved
		upgraded := cluster.LogDir{Total: 100 * gigabyte, Usable: 50 * gigabyte}
		for i, dir := range []cluster.LogDir{old, old, upgraded, upgraded} {
			dir.Logs = map[string]cluster.TopicLogs{"orders": {Bytes: 20 * gigabyte, Replicas: 1}}
			dirs := []cluster.LogDir{dir}
			disks := NewForecaster(saved)
			disks.Observe(1, dirs, clustertest.T0.Add(time.Duration(i)*readingInterval), func(string) TopicLog { return TopicLog{} })
			saved = disks.Saved()
			if !dirs[0].Full.IsZero() {
				t.Errorf("%s, reading %d: full at %v", name, i, dirs[0].Full)
			}
		}
	}
}

// TestDirectoryFailsAndReturns has two log directories on one volume. The second one keeps failing.
func TestDirectoryFailsAndReturns(t *testing.T) {
	log := TopicLog{Whole: true, Settings: cluster.TopicSettings{CleanupPolicy: "delete", RetentionTime: week}}
	for name, c := range map[string]struct {
		gigabytesPerHour float64
		fills            bool
	}{
		"the topic hardly grows":   {0.01, false},
		"the topic fills the disk": {4, true},
	} {
		disks := NewForecaster(nil)
		for reading := range 60 {
			at := time.Duration(reading) * readingInterval
			bytes := int64((30 + c.gigabytesPerHour*at.Hours()) * float64(gigabyte))
			dir := cluster.LogDir{Total: 100 * gigabyte, Usable: 98*gigabyte - 2*bytes, Logs: map[string]cluster.TopicLogs{"t": {Replicas: 1, Bytes: bytes}}}
			dirs := []cluster.LogDir{dir, dir}
			dirs[1].Path = "/second"
			if reading%6 < 3 {
				dirs[1] = cluster.LogDir{Path: "/second", Failed: true}
			}
			disks.Observe(1, dirs, clustertest.T0.Add(at), func(string) TopicLog { return log })
			if fills := !dirs[0].Full.IsZero(); at >= 30*time.Minute && fills != c.fills {
				t.Errorf("%s: after %s, the disk is full at %v", name, at, dirs[0].Full)
				break
			}
		}
	}
}

func TestOnlyANewPeakIsGrowthOnTheFirstDay(t *testing.T) {
	start := time.Unix(1e9, 0)
	for last, want := range map[int64]bool{79: false, 80: false, 81: true} {
		var sizes logSizes
		for i, gigabytes := range []int64{0, 20, 40, 60, 80, 70, last} {
			sizes = sizes.with(start.Add(time.Duration(i)*4*time.Minute), gigabytes*1e9)
		}
		if rate, _ := sizes.growth(false, nil); (rate > 0) != want {
			t.Errorf("at %d GB after a peak of 80: got a rate of %v, want growth: %t", last, rate, want)
		}
	}
}

// sawTooth returns a disk that is up to 91 % full. Its topic gets 72 GB an hour, and all partitions roll together.
func sawTooth(cycle time.Duration) simulatedDisk {
	segment := 72 * cycle.Hours()
	return simulatedDisk{
		gigabytes: 300, installed: 6 * hour, days: 1,
		logs:  logs{{rate: constant(72), retention: 2 * hour, segment: int64(segment * float64(gigabyte))}},
		other: constant(0).withJump(0, 273-144-segment),
	}
}

var retentionCycles = []time.Duration{8 * time.Minute, 12 * time.Minute, 15 * time.Minute, 20 * time.Minute, 40 * time.Minute, 90 * time.Minute}

func TestSawToothIsNoGrowth(t *testing.T) {
	for _, cycle := range retentionCycles {
		disk := sawTooth(cycle)
		got := disk.play(t)
		learned := disk.installed + 2*cycle + 3*readingInterval
		if got.full > 0 || slices.Max(append(got.warnings, 0)) > learned {
			t.Errorf("a cycle of %s: full after %s, warnings after %s", cycle, got.full, got.warnings)
		}
	}
}

func TestGrowthBeneathSawTooth(t *testing.T) {
	const from = 12 * hour
	grows := func(gigabytes float64) func(*simulatedDisk) {
		return func(d *simulatedDisk) { d.other = d.other.then(from, constant(gigabytes)) }
	}
	for name, c := range map[string]struct {
		change func(*simulatedDisk)
		lead   time.Duration
	}{
		"retention is stuck":       {func(d *simulatedDisk) { d.logs[0].stuck = from }, 12 * time.Minute},
		"other files grow quickly": {grows(40), 8 * time.Minute},
		"other files grow slowly":  {grows(3), hour},
	} {
		for _, cycle := range retentionCycles {
			disk := sawTooth(cycle)
			c.change(&disk)
			got := disk.play(t)
			isInTime := func(at time.Duration) bool { return at >= from && at <= got.full-c.lead }
			if !slices.ContainsFunc(got.warnings, isInTime) {
				t.Errorf("%s, a cycle of %s: full after %s, warnings after %s", name, cycle, got.full, got.warnings)
			}
		}
	}
}

// TestEarlierPeaksHideNoGrowth ends each series with a rise that would fill a disk of 100 GB within an hour.
func TestEarlierPeaksHideNoGrowth(t *testing.T) {
	calm := slices.Repeat([]int64{60}, int(peakMemory/readingInterval))
	for name, c := range map[string]struct {
		gigabytes []int64
		fills     bool
	}{
		"two deletions":       {[]int64{90, 60, 90, 60, 60, 70, 80}, false},
		"one deletion":        {[]int64{90, 60, 60, 70, 80}, true},
		"small deletions":     {[]int64{90, 89, 90, 89, 90, 60, 60, 70, 80}, true},
		"above the peaks":     {[]int64{74, 60, 74, 60, 60, 70, 80}, true},
		"deletions hours ago": {slices.Concat([]int64{90, 60, 90}, calm, []int64{70, 80}), true},
	} {
		disks := NewForecaster(nil)
		var dirs []cluster.LogDir
		for i, used := range c.gigabytes {
			dirs = []cluster.LogDir{{Total: 100 * gigabyte, Usable: (100 - used) * gigabyte}}
			disks.Observe(1, dirs, clustertest.T0.Add(time.Duration(i)*readingInterval), nil)
			disks = restoredDisks(t, disks)
		}
		clustertest.Equal(t, name, !dirs[0].Full.IsZero(), c.fills)
	}
}
