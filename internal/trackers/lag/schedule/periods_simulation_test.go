//go:build simulation

package schedule

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestRandomOutagesAreNoSchedule(t *testing.T) {
	for _, c := range []struct {
		perDay float64
		// The lengths of the outages are in minutes.
		shortest  int
		longest   int
		maxSilent float64
	}{{1, 30, 120, 3}, {2, 30, 120, 3}, {3, 30, 120, 5}, {3, 40, 85, 5}, {1, 30, 40, 3}, {2, 30, 40, 3}, {1, 30, 480, 3}} {
		onSchedule, silent := playPeriods(func(random *rand.Rand, after time.Duration) (start, length time.Duration) {
			pause := time.Duration(random.ExpFloat64() / c.perDay * float64(day))
			return after + pause, time.Duration(c.shortest+random.IntN(c.longest-c.shortest)) * time.Minute
		})
		t.Logf("%+v: %.1f %% count as a schedule, %.1f %% never alert", c, onSchedule, silent)
		if silent > c.maxSilent {
			t.Fail()
		}
	}
}
