//go:build simulation || race

package schedule

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestNightlyLoadsOfVaryingSize(t *testing.T) {
	_, silent := playPeriods(func(random *rand.Rand, after time.Duration) (start, length time.Duration) {
		return after.Truncate(day) + day + time.Duration(random.IntN(30))*time.Minute, time.Duration(75+random.IntN(50)) * time.Minute
	})
	t.Logf("%.1f %% of the nights alert", 100-silent)
	if silent < 99.5 {
		t.Fail()
	}
}
