package lag

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/testutil/clustertest"
)

// flow writes and reads messages per second in partition 0, with one commit in each period. Partition 1 is much
// busier, and always keeps up. Check is called after each poll.
func (f *trackerTest) flow(d, period time.Duration, writes, reads int64, check func(cluster.Group)) (g cluster.Group) {
	for range d / interval {
		end := f.topic.Partitions[0].End.Int() + writes*int64(interval.Seconds())
		f.end(0, end)
		if f.now.Sub(clustertest.T0)%period == 0 {
			f.commits[0] = min(f.commits[0]+reads*int64(period.Seconds()), end-5)
		}
		f.commits[1] += 1_000_000
		f.end(1, f.commits[1])
		g = f.poll()
		if check != nil {
			check(g)
		}
	}
	return g
}

func TestWhichRateChanged(t *testing.T) {
	for name, c := range map[string]struct {
		writes, reads int64
		want          cluster.GroupSymptom
	}{
		"slower consumers":                 {200, 20, cluster.SlowerConsumers},
		"faster producers":                 {2000, 200, cluster.FasterProducers},
		"faster producers, spare capacity": {2000, 1200, cluster.FasterProducers},
		"both":                             {2000, 20, cluster.SlowerConsumers},
		"small changes":                    {240, 160, ""},
	} {
		for _, period := range []time.Duration{interval, 45 * time.Second, 2 * time.Minute, 5 * time.Minute, 14 * time.Minute} {
			t.Run(fmt.Sprintf("%s, commits every %s", name, period), func(t *testing.T) {
				f := newTrackerTest(t)
				f.flow(time.Hour, period, 200, 1000, nil)
				f.flow(time.Hour, period, c.writes, c.reads, func(g cluster.Group) {
					if c.want != cluster.SlowerConsumers && g.Symptom == cluster.SlowerConsumers {
						t.Fatal(g.Verdict.Reason)
					}
				})
				f.flow(6*time.Hour, period, c.writes, c.reads, func(g cluster.Group) {
					if g.Symptom != c.want {
						t.Fatalf("got symptom %q: %s", g.Symptom, g.Verdict.Reason)
					}
				})

				f.restart()
				g := f.flow(time.Hour, period, c.writes, c.reads, nil)
				clustertest.Equal(t, "after a restart", g.Symptom, "")
				if !strings.Contains(g.Verdict.Reason, perSecond(float64(c.writes))) {
					t.Errorf("no rates after a restart: %s", g.Verdict.Reason)
				}
			})
		}
	}
}

func TestRateChangeDoesNotFlap(t *testing.T) {
	f := newTrackerTest(t)
	f.flow(time.Hour, interval, 200, 1000, nil)
	f.flow(10*time.Minute, interval, 200, 90, nil)
	for _, reads := range []int64{110, 90, 120} {
		g := f.flow(10*time.Minute, interval, 200, reads, nil)
		clustertest.Equal(t, fmt.Sprint("reading ", reads), g.Symptom, cluster.SlowerConsumers)
	}
	clustertest.Equal(t, "almost as before", f.flow(10*time.Minute, interval, 200, 190, nil).Symptom, "")
	clustertest.Equal(t, "recovered", f.flow(time.Hour, interval, 200, 1000, nil).Symptom, "")
}

func TestResetDoesNotSlowConsumersDown(t *testing.T) {
	f := newTrackerTest(t)
	f.flow(time.Hour, interval, 200, 1000, nil)
	f.flow(20*time.Minute, interval, 200, 0, nil)
	stuckAt := f.commits[0]
	f.commits[0] = 0
	f.flow(interval, interval, 200, 0, nil)
	f.commits[0] = stuckAt
	f.flow(20*time.Minute, interval, 200, 0, func(g cluster.Group) {
		clustertest.Equal(t, g.Verdict.Reason, g.Symptom, "")
	})
}

func TestRatesAfterIdleTime(t *testing.T) {
	const period = 5 * time.Minute
	f := newTrackerTest(t)
	// Partition 1 stays idle, so that it adds nothing to the rates.
	run := func(d time.Duration, writes int64) (g cluster.Group) {
		for range d / interval {
			end := f.topic.Partitions[0].End.Int() + writes*int64(interval.Seconds())
			f.end(0, end)
			if f.now.Sub(clustertest.T0)%period == 0 {
				f.commits[0] = end
			}
			g = f.poll()
		}
		return g
	}
	expect := func(what string, g cluster.Group, want cluster.GroupRates) {
		t.Helper()
		if g.Rates == nil || *g.Rates != want {
			t.Errorf("%s: rates %+v, want %+v", what, g.Rates, want)
		}
	}
	expect("busy", run(time.Hour, 200), cluster.GroupRates{Written: 200, Committed: 200})
	expect("idle", run(6*time.Hour+interval, 0), cluster.GroupRates{})
	expect("before the first new commit", run(4*time.Minute, 10), cluster.GroupRates{Written: 10})
}
