package status

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestFiguresDescribeAllListedPartitions(t *testing.T) {
	slow := observation{Points: run(rising(0, 1), rising(100, 10)), Members: 1}
	verySlow := observation{Points: run(rising(0, 1), rising(1000, 100)), Members: 1}
	healthy := observation{Points: run(rising(97, 10), rising(100, 10)), Members: 1}
	stalledFor := func(d time.Duration) observation {
		return observation{Points: run(fixed(40), fixed(50)), Members: 1, withoutCommit: d}
	}
	ahead := observation{Points: run(fixed(60), fixed(50))}
	rewound := observation{Points: run(rising(40, -1), fixed(50))}
	blocked := observation{Points: run(fixed(40), fixed(50)), LastStable: cluster.OffsetAt(40)}
	marker := observation{Points: run(fixed(49), fixed(50)), mayBeInvisible: true}
	for name, c := range map[string]struct {
		partitions []observation
		want       []string
	}{
		"slow":              {[]observation{healthy, slow, healthy, verySlow}, []string{"t-1, t-3:", " 2,180 ", " 1,100 "}},
		"a worse one later": {[]observation{slow, ahead}, []string{"partition 1:", " 60 is 10 "}},
		"stalled":           {[]observation{stalledFor(time.Hour), stalledFor(5 * time.Minute), stalledFor(time.Hour)}, []string{" 5 min"}},
		"ahead":             {[]observation{ahead, ahead}, []string{" 20 ", "!60"}},
		"rewound":           {[]observation{rewound, rewound}, []string{" 40 ", "!30"}},
		"blocked":           {[]observation{blocked, blocked}, []string{" 20 ", "!40"}},
		"one record each":   {[]observation{marker, marker}, []string{" 2 ", "last processed message"}},
	} {
		t.Run(name, func(t *testing.T) {
			var f findings
			g := &Input{Group: &commits.Group{Group: &cluster.Group{}, Clock: &window.Clock{Elapsed: 10 * interval}}}
			for i, w := range c.partitions {
				f.add(w.matchRule(), cluster.PartitionName{Topic: "t", Partition: int32(i)}, &w, g)
			}
			reason, _ := f.describe(g, rateChange{})
			clustertest.WantText(t, reason, c.want...)
		})
	}
}
