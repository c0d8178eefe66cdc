package schedule

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/age"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// periodsAt returns periods of a length that start at some times after T0.
func periodsAt(length time.Duration, starts ...time.Duration) (all Periods) {
	for _, start := range starts {
		all = all.with(Period{Start: clustertest.T0.Add(start), Length: length})
	}
	return all
}

func TestSchedule(t *testing.T) {
	const hour = time.Hour
	for name, c := range map[string]struct {
		periods Periods
		start   time.Duration
		want    time.Duration
	}{
		"one outage":                 {periodsAt(3*hour, 0), day, 0},
		"nightly":                    {periodsAt(23*hour, 0, day), 2 * day, 23 * hour},
		"daylight saving time":       {periodsAt(3*hour, 0, day), 2*day + hour, 3 * hour},
		"off the beat":               {periodsAt(3*hour, 0, day), 2*day + 2*hour, 0},
		"hourly, off the beat":       {periodsAt(hour/2, 0, hour), 2*hour + hour/2, 0},
		"others in between":          {periodsAt(3*hour, 0, 2*day, week, week+day), 2 * week, 3 * hour},
		"the shorter one counts":     {periodsAt(4*hour, 0).with(periodsAt(3*hour, day)[0]), 2 * day, 3 * hour},
		"different lengths":          {periodsAt(3*hour, 0).with(periodsAt(hour, day)[0]), 2 * day, 0},
		"every third day":            {periodsAt(hour, 0, 3*day), 6 * day, hour},
		"two loads a day":            {periodsAt(hour, 0, 7*hour, day, day+7*hour), 2 * day, hour},
		"outnumbered":                {periodsAt(hour, 0, 5*hour, 14*hour, day, day+9*hour, day+20*hour), 2 * day, 0},
		"long series, outnumbered":   {periodsAt(hour, 0, 4*hour, 15*hour, day, 31*hour, 44*hour, 2*day, 58*hour, 3*day, 89*hour), 4 * day, hour},
		"two series by chance":       {periodsAt(hour, 0, 38*hour, 102*hour, 132*hour, week, 230*hour, 252*hour, 298*hour, 2*week), 374 * hour, 0},
		"weekly beside three days":   {periodsAt(hour, 0, 2*day+9*hour, week, 11*day+5*hour, 12*day+5*hour, 13*day+5*hour), 2 * week, 0},
		"weekly beside two daily":    {periodsAt(hour, 0, week, 245*hour, 252*hour, 269*hour, 276*hour, 293*hour, 300*hour, 317*hour, 324*hour), 2 * week, hour},
		"weekly beside five-hourly":  {periodsAt(hour, 0, week, 300*hour, 305*hour, 310*hour, 315*hour), 2 * week, hour},
		"three loads a day":          {periodsAt(hour, 0, 5*hour, 14*hour, day, day+5*hour, day+14*hour, 2*day, 2*day+5*hour), 2*day + 14*hour, hour},
		"on the beat by chance":      {periodsAt(hour, 0, 3*day, 4*day), 6 * day, 0},
		"a job with two outages":     {append(periodsAt(28*hour, -4*week, -3*week), periodsAt(day, 0, week, 12*day, 13*day)...), 2 * week, day},
		"after a missed run":         {periodsAt(5*hour, 0, 5*hour, 10*hour, 15*hour).with(periodsAt(10*hour, 20*hour)[0]), 30 * hour, 5 * hour},
		"outages two weeks apart":    {periodsAt(3*hour, 0, 2*week), 4 * week, 0},
		"monthly":                    {periodsAt(30*day, 0, 31*day), 61 * day, 30 * day},
		"before the earlier periods": {periodsAt(3*hour, 2*day, 3*day), day, 0},
	} {
		clustertest.Equal(t, name, c.periods.usual(clustertest.T0.Add(c.start)), c.want)
	}
}

func TestPeriodsAreLimited(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var all Periods
	start := clustertest.T0
	for range 3 * maxPeriods {
		start = start.Add(time.Duration(random.Int64N(int64(time.Hour))))
		all = all.with(Period{Start: start, Length: time.Hour})
	}
	clustertest.Equal(t, "periods", len(all), maxPeriods)
	clustertest.Equal(t, "periods a month later", len(all.with(Period{Start: start.Add(30 * day), Length: time.Hour})), 1)
}

// playPeriods plays 90 days of 300 groups. From the third week on, it returns which percentage of the periods keeps a
// schedule, and which never alerts. Next returns the start and the length of the period after a time.
func playPeriods(next func(random *rand.Rand, after time.Duration) (start, length time.Duration)) (onSchedule, silent float64) {
	all := 0.0
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 1))
		var m Schedule
		for at, length := next(random, 0); at < 90*day; at, length = next(random, at+length) {
			start := clustertest.T0.Add(at)
			usual := m.Waits.usual(start)
			m.Wait = CurrentPeriod{Start: start, Length: length, Usual: usual}
			m.endPeriod()
			if at < 2*week {
				continue
			}
			all++
			if usual > 0 {
				onSchedule++
			}
			if length <= LongestUsual(usual)+5*time.Minute {
				silent++
			}
		}
	}
	return 100 * onSchedule / all, 100 * silent / all
}

// A lag that dips just below the objective now and then is no schedule, unlike that of a job, which catches up.
func TestHoveringIsNoSchedule(t *testing.T) {
	const length = 16 * time.Minute
	for lowest, want := range map[time.Duration]time.Duration{0: length, 14 * time.Minute: 0} {
		var s Schedule
		g := &Input{Group: &commits.Group{Group: &cluster.Group{}, Clock: &window.Clock{Now: time.Unix(1e9, 0)}}}
		g.MaxLag = 15 * time.Minute
		g.Age = age.Age{Least: lowest, Most: lowest}
		for range 4 {
			s.Wait = CurrentPeriod{Start: g.Now, Length: length}
			g.Now = g.Now.Add(length)
			s.Observe(g)
		}
		if got := s.Waits.usual(g.Now); got != want {
			t.Errorf("a lag that falls to %s has the usual length %s, want %s", lowest, got, want)
		}
	}
}
