package tracking

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// waitsAt returns waits of a length that start at some times after T0.
func waitsAt(length time.Duration, starts ...time.Duration) (all Waits) {
	for _, start := range starts {
		all = all.with(Wait{Start: clustertest.T0.Add(start), Length: length})
	}
	return all
}

func TestRhythm(t *testing.T) {
	const hour = time.Hour
	for name, c := range map[string]struct {
		waits Waits
		start time.Duration
		want  time.Duration
	}{
		"one outage":               {waitsAt(3*hour, 0), day, 0},
		"nightly":                  {waitsAt(23*hour, 0, day), 2 * day, 23 * hour},
		"daylight saving time":     {waitsAt(3*hour, 0, day), 2*day + hour, 3 * hour},
		"off the beat":             {waitsAt(3*hour, 0, day), 2*day + 2*hour, 0},
		"hourly, off the beat":     {waitsAt(hour/2, 0, hour), 2*hour + hour/2, 0},
		"others in between":        {waitsAt(3*hour, 0, 2*day, week, week+day), 2 * week, 3 * hour},
		"the shorter one counts":   {waitsAt(3*hour, 0).with(waitsAt(hour, day)[0]), 2 * day, hour},
		"outages two weeks apart":  {waitsAt(3*hour, 0, 2*week), 4 * week, 0},
		"monthly":                  {waitsAt(30*day, 0, 31*day), 61 * day, 30 * day},
		"before the earlier waits": {waitsAt(3*hour, 2*day, 3*day), day, 0},
	} {
		clustertest.Equal(t, name, c.waits.usual(clustertest.T0.Add(c.start)), c.want)
	}
}

func TestWaitsAreLimited(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var all Waits
	start := clustertest.T0
	for range 3 * maxWaits {
		start = start.Add(time.Duration(random.Int64N(int64(time.Hour))))
		all = all.with(Wait{Start: start, Length: time.Hour})
	}
	clustertest.Equal(t, "waits", len(all), maxWaits)
	clustertest.Equal(t, "waits a month later", len(all.with(Wait{Start: start.Add(30 * day), Length: time.Hour})), 1)
}
