package status

import (
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

const interval = 15 * time.Second

// pointsOf returns one point per interval for pairs of committed and end offset.
func pointsOf(pairs ...[2]int64) []window.Point {
	var points []window.Point
	for i, p := range pairs {
		points = append(points, window.Point{At: time.Duration(i) * interval, Committed: p[0], End: p[1]})
	}
	return points
}

// run returns a full window. The functions return the offsets for the index of a point.
func run(committed, end func(i int64) int64) []window.Point {
	var pairs [][2]int64
	for i := range int64(window.Slots) {
		pairs = append(pairs, [2]int64{committed(i), end(i)})
	}
	return pointsOf(pairs...)
}

func fixed(n int64) func(int64) int64      { return func(int64) int64 { return n } }
func rising(n, by int64) func(int64) int64 { return func(i int64) int64 { return n + i*by } }

func from(start int64, points []window.Point) []window.Point {
	for i := range points {
		points[i].Start = start
	}
	return points
}

func figuresOf(now time.Duration, partitions ...observation) (f figures) {
	for i := range partitions {
		f.add(&partitions[i], now)
	}
	return f
}

func TestWindowEvaluate(t *testing.T) {
	for _, c := range []struct {
		name   string
		w      observation
		want   cluster.GroupStatus
		reason string // value in the reason
	}{
		{"no observations", observation{Members: 1}, cluster.StatusUnknown, ""},
		{"idle group and topic", observation{Points: run(fixed(50), fixed(50)), Members: 1}, cluster.StatusOK, ""},
		{"idle group without members", observation{Points: run(fixed(50), fixed(50))}, cluster.StatusOK, ""},
		{"first observation, no lag", observation{Points: pointsOf([2]int64{50, 50})}, cluster.StatusOK, ""},
		{"first observation with lag", observation{Points: pointsOf([2]int64{40, 50}), Members: 1}, cluster.StatusUnknown, " 10 "},
		{"second observation with commits", observation{Points: pointsOf([2]int64{40, 50}, [2]int64{45, 60}), Members: 1}, cluster.StatusUnknown, ""},
		{"consumed all messages of the first observation", observation{Points: pointsOf([2]int64{40, 50}, [2]int64{45, 60}, [2]int64{52, 70}), Members: 1}, cluster.StatusOK, ""},
		{"steady flow", observation{Points: run(rising(90, 10), rising(100, 10)), Members: 1}, cluster.StatusOK, ""},
		{"steady flow, rare commits", observation{Points: run(func(i int64) int64 { return 100 + i/3*30 }, rising(110, 10)), Members: 1}, cluster.StatusOK, ""},

		{"no consumers", observation{Points: run(fixed(40), fixed(50))}, cluster.StatusStopped, ""},
		{"no consumers, growing lag", observation{Points: run(fixed(40), rising(50, 5))}, cluster.StatusStopped, ""},
		{"stopped within the window", observation{Points: run(func(i int64) int64 { return 40 + min(i, 2)*5 }, rising(60, 5))}, cluster.StatusStopped, ""},
		{"slow without members", observation{Points: run(func(i int64) int64 { return 40 + i/2 }, rising(50, 5))}, cluster.StatusSlow, ""},
		{"commits without members", observation{Points: run(rising(40, 10), rising(50, 10))}, cluster.StatusOK, ""},
		{"hanging consumer", observation{Points: run(fixed(40), rising(50, 5)), Members: 2}, cluster.StatusStalled, "2 min"},
		{"hanging consumer at the last message", observation{Points: run(fixed(49), fixed(50)), Members: 2}, cluster.StatusStalled, ""},
		{"no commits, unknown members", observation{Points: run(fixed(40), fixed(50)), Members: cluster.UnknownMembers}, cluster.StatusUnknown, ""},
		{
			"caught up in the previous observation",
			observation{Points: append(run(fixed(50), fixed(50))[:10], window.Point{At: 10 * interval, Committed: 50, End: 60}), Members: 1},
			cluster.StatusOK,
			"",
		},
		{"no commits for less than a window", observation{Points: run(fixed(40), fixed(50))[:5], Members: 1}, cluster.StatusUnknown, "60 s"},

		{"open transaction", observation{Points: run(fixed(40), rising(50, 5)), Members: 1, LastStable: cluster.OffsetAt(40)}, cluster.StatusBlocked, "offset 40"},
		{"open transaction with two messages", observation{Points: run(fixed(48), fixed(50)), Members: 1, LastStable: cluster.OffsetAt(48)}, cluster.StatusBlocked, ""},
		{
			"open transaction after an uncommitted marker",
			observation{Points: run(fixed(39), rising(60, 5)), Members: 1, LastStable: cluster.OffsetAt(40)},
			cluster.StatusBlocked,
			"",
		},
		{"messages before an open transaction", observation{Points: run(fixed(20), rising(60, 5)), Members: 1, LastStable: cluster.OffsetAt(40)}, cluster.StatusStalled, ""},
		{"no open transaction", observation{Points: run(fixed(20), rising(60, 5)), Members: 1, LastStable: cluster.OffsetAt(110)}, cluster.StatusStalled, ""},
		{"possibly one marker", observation{Points: run(fixed(49), fixed(50)), Members: 1, LastStable: cluster.OffsetAt(50), mayBeInvisible: true}, cluster.StatusUnknown, ""},
		{"possibly markers, no members", observation{Points: run(fixed(49), fixed(50)), mayBeInvisible: true}, cluster.StatusUnknown, ""},
		{"more messages than markers", observation{Points: run(fixed(50-window.MaxMarkers-1), fixed(50)), Members: 1, LastStable: cluster.OffsetAt(50)}, cluster.StatusStalled, ""},

		{"committed beyond the end", observation{Points: pointsOf([2]int64{60, 50}), Members: 1}, cluster.StatusAhead, " 10 "},
		{"committed beyond the end for a whole window", observation{Points: run(fixed(60), fixed(50))}, cluster.StatusAhead, ""},
		{"rewound", observation{Points: append(run(fixed(50), fixed(50))[:10], window.Point{At: 10 * interval, Committed: 5, End: 50}), Members: 1}, cluster.StatusRewound, " 5"},
		{"rewound and caught up", observation{Points: append(run(fixed(50), fixed(50))[:9], pointsOf([2]int64{5, 50}, [2]int64{50, 50})...), Members: 1}, cluster.StatusOK, ""},

		{"slower than the producer", observation{Points: run(rising(40, 5), rising(100, 10)), Members: 1}, cluster.StatusSlow, ""},
		{"short lag that grows", observation{Points: run(rising(90, 9), rising(100, 10)), Members: 1}, cluster.StatusOK, ""},
		{"short lag that misses the objective", observation{Points: run(rising(90, 9), rising(100, 10)), Members: 1, missesObjective: true}, cluster.StatusSlow, " 20 "},
		{"slow, four polls without a commit", observation{Points: run(func(i int64) int64 { return min(i, 6) }, rising(100, 10)), Members: 1}, cluster.StatusSlow, ""},
		{"slow, in another long batch", observation{Points: run(func(i int64) int64 { return min(i, 1) }, rising(100, 10)), Members: 1, hasCheckpoint: true}, cluster.StatusSlow, ""},
		{"stopped after a long batch", observation{Points: run(func(i int64) int64 { return min(i, 1) }, rising(100, 10)), hasCheckpoint: true}, cluster.StatusStopped, ""},
		{
			"short pause in a short window",
			observation{Points: pointsOf([2]int64{40, 50}, [2]int64{50, 60}, [2]int64{50, 70}), Members: 1, missesObjective: true},
			cluster.StatusSlow,
			"",
		},
		{"slow, five polls without a commit", observation{Points: run(func(i int64) int64 { return min(i, 5) }, rising(100, 10)), Members: 1}, cluster.StatusStalled, "75 s"},
		{
			"misses the objective between its usual commits",
			observation{
				Points: run(func(i int64) int64 { return 100 + i/3*30 }, rising(101, 10)), Members: 1, missesObjective: true,
				age: 20 * time.Second, withoutCommit: interval,
			},
			cluster.StatusSlow,
			"",
		},
		{
			"misses the objective after an idle period and one commit",
			observation{
				Points: run(func(i int64) int64 { return 100 + i/9*5 }, func(i int64) int64 { return 100 + max(i-8, 0)*10 }), Members: 1, missesObjective: true,
				age: 25 * time.Second, withoutCommit: interval,
			},
			cluster.StatusStalled,
			"",
		},
		{"constant lag", observation{Points: run(rising(0, 10), rising(5000, 10)), Members: 1}, cluster.StatusSlow, ""},
		{"dip in a constant lag", observation{Points: run(rising(0, 10), func(i int64) int64 { return 5000 + 10*i - 5*(i%10/8) }), Members: 1}, cluster.StatusSlow, ""},
		{"decreasing lag", observation{Points: run(rising(0, 100), rising(5000, 10)), Members: 1}, cluster.StatusCatchingUp, ""},
		{"decreasing lag, then five polls without a commit", observation{Points: run(func(i int64) int64 { return min(i, 5) * 100 }, fixed(5000)), Members: 1}, cluster.StatusCatchingUp, ""},
		{"decreasing lag, rare commits", observation{Points: run(func(i int64) int64 { return i / 4 * 400 }, rising(5000, 10)), Members: 1}, cluster.StatusCatchingUp, ""},

		{"messages deleted", observation{Points: from(50, run(fixed(40), fixed(50))), Members: 1}, cluster.StatusOK, ""},
		{"some messages deleted", observation{Points: from(45, run(fixed(40), fixed(50))), Members: 1}, cluster.StatusStalled, ""},
		{"deleted messages are no lag", observation{Points: from(45, run(fixed(40), fixed(50)))[:5], Members: 1}, cluster.StatusUnknown, " 5 "},
		{
			"messages deleted, then new ones",
			observation{Points: append(from(50, run(fixed(40), fixed(50))[:10]), window.Point{At: 10 * interval, Committed: 40, Start: 50, End: 55}), Members: 1},
			cluster.StatusOK,
			"",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			var now time.Duration
			if n := len(c.w.Points); n > 0 {
				now = c.w.Points[n-1].At
			}
			got := c.w.matchRule()
			reason := got.reason(figuresOf(now, c.w))
			clustertest.Equal(t, "status ("+reason+")", got.status, c.want)
			if !strings.Contains(reason, c.reason) || reason == "" {
				t.Errorf("got reason %q, want one with %q", reason, c.reason)
			}
		})
	}
}

func TestOneUnreadRecordHasTwoCauses(t *testing.T) {
	for name, c := range map[string]struct {
		w    observation
		want string
	}{
		"one record":    {observation{Points: run(fixed(49), fixed(50))}, "last processed message"},
		"two records":   {observation{Points: run(fixed(48), fixed(50))}, "!last processed message"},
		"a share group": {observation{Points: run(fixed(49), fixed(50)), IsShared: true}, "!last processed message"},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.WantText(t, ruleInvisible.reason(figuresOf(0, c.w)), "transaction marker", c.want)
		})
	}
}

func TestReasonNamesPartitionsOfWorstRule(t *testing.T) {
	var f findings
	g := &Input{Group: &commits.Group{Clock: &window.Clock{}}}
	add := func(r *rule, id int32) string {
		f.add(r, cluster.PartitionName{Topic: "t", Partition: id}, &observation{}, g)
		reason, _ := f.describe(g, rateChange{})
		return reason
	}
	clustertest.WantText(t, add(&ruleNoLag, 0), "!partition")
	clustertest.Equal(t, "partitions kept for a healthy group", len(f.matches), 0)
	add(&ruleUnreadable, 1)
	clustertest.WantText(t, add(&ruleBehind, 2), "^t, partition 2: ")
	add(&ruleUnreadable, 3)
	clustertest.WantText(t, add(&ruleBehind, 4), "^partitions t-2, t-4: ")
	add(&ruleBehind, 5)
	clustertest.WantText(t, add(&ruleBehind, 6), "^partitions t-2, t-4, t-5 and 1 more: ")
}
