package disks

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/testutil/clustertest"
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

func TestDisksThatFit(t *testing.T) {
	for name, disk := range map[string]simulatedDisk{
		"steady":                                {gigabytes: 185, logs: logs{{rate: constant(1), retention: week, segment: 10 * gigabyte}}},
		"steady, installed late":                {gigabytes: 185, logs: logs{{rate: constant(1), retention: week, segment: 10 * gigabyte}}, installed: 10 * day},
		"office hours":                          {gigabytes: 200, logs: logs{weekly(officeHours(3))}, installed: 8 * day},
		"office hours, retention of three days": {gigabytes: 115, logs: logs{{rate: officeHours(3), retention: 3 * day, segment: 3 * gigabyte}}},
		"large segments":                        {gigabytes: 28, logs: logs{{rate: constant(0.25), retention: 2 * day, segment: 12 * gigabyte}}},
		"short retention":                       {gigabytes: 30, logs: logs{{rate: constant(4), retention: 6 * hour}}, days: 4},
		"one load": {
			gigabytes: 150,
			logs:      logs{weekly(constant(0.5)), {rate: constant(0).then(changed, constant(15)).then(changed+hour, constant(0))}},
		},
		"reassignment": {
			gigabytes: 150,
			logs:      logs{weekly(constant(0.5)), {rate: constant(0.3), retention: week, moved: changed, copyTime: hour}},
		},
		"new broker": {
			gigabytes: 100, installed: changed,
			logs: logs{{rate: constant(0.5), retention: week, moved: changed, copyTime: hour}},
		},
		"traffic doubles":     {gigabytes: 185, logs: logs{weekly(constant(0.5).then(changed, constant(1)))}},
		"retention is raised": {gigabytes: 85, logs: logs{{rate: constant(0.5), retention: 3 * day, raised: changed}}},
		"retention of an idle topic is raised": {
			gigabytes: 60,
			logs:      logs{{rate: constant(1).then(changed-2*day, constant(0)), retention: 2 * day, stuck: changed - 2*day, raised: changed}},
		},
		"a large jump and a small one": {
			gigabytes: 100, days: 1, logs: logs{weekly(constant(0))},
			other: constant(0).withJump(0, 1).withJump(hour, 70).withJump(2*hour, 3),
		},
		"small jumps and a large one": {
			gigabytes: 100, days: 1, logs: logs{weekly(constant(0))},
			other: constant(0).withJump(hour, 0.1).withJump(2*hour, 0.1).withJump(3*hour, 45),
		},
		"tiered storage": {gigabytes: 60, logs: logs{{rate: constant(2), retention: day, isTiered: true}}},
		"compaction on the first day": {
			gigabytes: 100, installed: 5 * day, days: 9,
			logs: logs{{rate: constant(1.5), compacted: 30 * gigabyte}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := disk.play(t)
			if got.full > 0 || len(got.warnings) > 0 {
				t.Errorf("full after %s, warnings after %s", got.full, got.warnings)
			}
		})
	}
}

func TestDisksThatFill(t *testing.T) {
	half := weekly(constant(0.5))
	for name, c := range map[string]struct {
		disk simulatedDisk
		// ahead is a time before the disk is full at which the forecast must be right.
		ahead time.Duration
	}{
		"slow leak":            {simulatedDisk{gigabytes: 120, logs: logs{half, {rate: constant(0.1)}}}, 2 * day},
		"leak in office hours": {simulatedDisk{gigabytes: 150, logs: logs{half, {rate: officeHours(0.4)}}}, day},
		"traffic doubles":      {simulatedDisk{gigabytes: 150, logs: logs{weekly(constant(0.5).then(changed, constant(1)))}}, day},
		"new topic":            {simulatedDisk{gigabytes: 150, logs: logs{half, {rate: constant(0).then(changed, constant(5))}}}, 6 * hour},
		"small old topic runs wild": {
			simulatedDisk{gigabytes: 250, logs: logs{half, {rate: constant(0.001).then(changed, constant(10)), retention: day, segment: 1e7}}},
			6 * hour,
		},
		"growing topic runs wild": {simulatedDisk{gigabytes: 250, logs: logs{half, {rate: constant(0.1).then(changed, constant(10))}}}, 6 * hour},
		"other files":             {simulatedDisk{gigabytes: 120, logs: logs{half}, other: constant(0.1)}, 2 * day},
		"reassignment": {
			simulatedDisk{gigabytes: 200, logs: logs{half, {rate: constant(1), retention: week, moved: changed, copyTime: 12 * hour}}},
			7 * hour,
		},
		"retention is stuck":       {simulatedDisk{gigabytes: 150, logs: logs{{rate: constant(0.5), retention: week, stuck: changed}}}, day},
		"short retention is stuck": {simulatedDisk{gigabytes: 100, logs: logs{{rate: constant(4), retention: 6 * hour, stuck: changed}}}, 6 * hour},
		"retention is raised":      {simulatedDisk{gigabytes: 150, logs: logs{{rate: constant(0.5), retention: week, raised: changed}}}, day},
		"grows back": {
			simulatedDisk{gigabytes: 100, days: 25, logs: logs{
				{rate: constant(1).then(changed, constant(0)).then(changed+4*day, constant(1)), retention: 3 * day},
				{rate: constant(0).then(changed+day, constant(1)), retention: 2 * day},
			}},
			20 * hour,
		},
		"first day of evenkeel": {
			simulatedDisk{gigabytes: 200, installed: changed + hour, logs: logs{weekly(constant(0.5).then(changed, constant(10)))}},
			5 * hour,
		},
		"first day of the cluster":       {simulatedDisk{gigabytes: 220, logs: logs{{rate: constant(30), retention: day}}}, 4 * hour},
		"four directories on one volume": {simulatedDisk{gigabytes: 120, dirs: 4, logs: logs{half, {rate: constant(0.1)}}}, 2 * day},
		"hourly batches":                 {simulatedDisk{gigabytes: 250, logs: logs{half, {rate: constant(0).then(changed, hourly(10))}}}, 6 * hour},
		"hourly batches after a large jump": {
			simulatedDisk{gigabytes: 150, logs: logs{half}, other: hourly(5).withJump(8*hour, 60)},
			4*hour + 28*time.Minute,
		},
		"minutes": {simulatedDisk{gigabytes: 150, logs: logs{half}, other: constant(0).then(changed, constant(250))}, 8 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := c.disk.play(t)
			if got.full == 0 || len(got.warnings) != 1 {
				t.Errorf("full after %s, warnings after %s", got.full, got.warnings)
			}
			if forecast := got.forecasts[got.full-c.ahead]; (forecast - c.ahead).Abs() > c.ahead/5+readingInterval {
				t.Errorf("%s before the disk was full, the forecast was %s", c.ahead, forecast)
			}
		})
	}
}

var randomDisks = flag.Uint64("disks", 4, "number of random disks")

// TestRandomDisks plays disks on which one thing changes. Those that fill must have a warning, and those that stay
// half empty must not.
func TestRandomDisks(t *testing.T) {
	var leads []float64
	for seed := range *randomDisks {
		disk, change, from := randomDisk(t, rand.New(rand.NewPCG(seed, 0)))
		got := disk.play(t)
		warnings := slices.DeleteFunc(got.warnings, func(at time.Duration) bool { return at < from })
		if got.peak < 0.5 && len(warnings) > 0 {
			t.Errorf("seed %d, %s after %s: warnings after %s", seed, change, from, warnings)
		}
		if got.full == 0 {
			continue
		}
		lead := got.full - slices.Min(append(warnings, got.nearlyFull))
		if lead < min((got.full-from)/4, 30*time.Minute) {
			t.Errorf("seed %d, %s after %s: full after %s, with a warning only %s before", seed, change, from, got.full, lead)
		}
		leads = append(leads, min(lead, 36*hour).Hours()/min(got.full-from, 36*hour).Hours())
	}
	slices.Sort(leads)
	if n := len(leads); n > 0 {
		t.Logf("%d disks filled; share of the possible warning time: least %.2f, first decile %.2f, median %.2f", n, leads[0], leads[n/10], leads[n/2])
	}
}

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
