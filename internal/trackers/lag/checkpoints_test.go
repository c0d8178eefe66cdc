package lag

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/schedule"
)

// runJob writes 100 messages per poll to each partition, of which a job reads some. It commits once in a period, each
// partition at another time. The result counts the polls by status.
func (f *trackerTest) runJob(period time.Duration, periods int, reads int64) map[cluster.GroupStatus]int {
	statuses := map[cluster.GroupStatus]int{}
	polls := int(period / interval)
	for i := range periods * polls {
		for p := range f.commits {
			end := f.topic.Partitions[p].End.Int() + 100
			f.end(p, end)
			if i%polls == 3*p {
				f.commits[p] = min(f.commits[p]+reads*int64(polls), end-5)
			}
		}
		statuses[f.poll().Verdict.Status]++
	}
	return statuses
}

func forEachJob(t *testing.T, test func(f *trackerTest, period time.Duration)) {
	for _, period := range []time.Duration{2 * time.Minute, 5 * time.Minute, 14 * time.Minute} {
		for members := range 2 {
			t.Run(fmt.Sprintf("%s, %d members", period, members), func(t *testing.T) {
				f := newTrackerTest(t)
				f.group.Members = members
				f.poll()
				test(f, period)
			})
		}
	}
}

func TestStatusBetweenCheckpoints(t *testing.T) {
	forEachJob(t, func(f *trackerTest, period time.Duration) {
		for _, phase := range []struct {
			reads int64
			want  cluster.GroupStatus
		}{{1000, cluster.StatusOK}, {40, cluster.StatusSlow}, {130, cluster.StatusCatchingUp}, {1000, cluster.StatusOK}} {
			f.runJob(period, 3, phase.reads)
			if got := f.runJob(period, 4, phase.reads); len(got) != 1 || got[phase.want] == 0 {
				f.t.Errorf("reading %d of 100: got %v, want only %s", phase.reads, got, phase.want)
			}
		}
	})
}

// TestCheckpointsDelayNoAlert stops a job that was keeping up, and one that was catching up.
func TestCheckpointsDelayNoAlert(t *testing.T) {
	for _, speeds := range [][]int64{{1000}, {1000, 25, 105}} {
		forEachJob(t, func(f *trackerTest, period time.Duration) {
			for _, reads := range speeds {
				f.runJob(period, 3, reads)
			}
			var g cluster.Group
			for range 16 * time.Minute / interval {
				g = f.poll()
				if g.Waited.Duration() > max(g.MaxLag, schedule.LongestUsual(g.UsualWait)) && g.LateSince.IsZero() {
					f.t.Fatalf("not lagging after %s: %s", g.Waited.Duration(), g.Exemption)
				}
			}
			if !g.Stuck() || g.LateSince.IsZero() {
				f.t.Errorf("got %+v, lagging since %s", g.Verdict, g.LateSince)
			}
		})
	}
}
