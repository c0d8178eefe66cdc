package cluster

import (
	"testing"
	"time"
)

func TestCrashRightAfterOrderlyRestart(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(1000+second, 0) }
	s := &Snapshot{Restarts: map[string][]Restart{"1": {
		{Stopped: at(0), Started: at(5), Ended: at(10)},
		{Stopped: at(30), Started: at(35), Ended: at(40), IsSuspect: true},
	}}}
	for second, want := range map[int64]bool{-61: false, -60: true, 5: true, 10: true, 20: false, 35: false} {
		if got := InOrderlyRestart(s, "1", at(second)); got != want {
			t.Errorf("an event at second %d is explained: %t, want %t", second, got, want)
		}
	}
}
