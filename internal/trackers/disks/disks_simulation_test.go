//go:build simulation || race

package disks

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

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
		"retention is raised during a restart": {
			gigabytes: 85,
			logs:      logs{{rate: constant(0.5), retention: 3 * day, raised: 12*day + restartTime}},
		},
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
