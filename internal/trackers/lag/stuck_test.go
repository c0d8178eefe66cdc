package lag

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// Partition 1 stalls, and its member later works through a backlog in partition 0.
func TestStallBeforeBacklog(t *testing.T) {
	keepUp := func(f *trackerTest) {
		f.commits[0] = f.topic.Partitions[0].End.Int()
		f.produce(10)
	}
	for name, c := range map[string]struct {
		// meanwhile runs before each poll of the stall, and afterwards runs once at its end.
		meanwhile  func(f *trackerTest)
		afterwards func(f *trackerTest)
		want       cluster.GroupStatus
	}{
		"its member kept up elsewhere": {meanwhile: keepUp, want: cluster.StatusStalled},
		"its member had nothing else to read": {
			meanwhile: func(f *trackerTest) { f.end(1, f.topic.Partitions[1].End.Int()+10) },
			want:      cluster.StatusStalled,
		},
		"its member stalled in both partitions": {meanwhile: func(f *trackerTest) { f.produce(10) }, want: cluster.StatusSlow},
		"it has had a commit since":             {meanwhile: keepUp, afterwards: func(f *trackerTest) { f.commits[1]++ }, want: cluster.StatusSlow},
		"the group has been stopped since": {
			meanwhile: keepUp,
			afterwards: func(f *trackerTest) {
				f.assign()
				f.produce(1000)
				f.polls(windowSlots, nil)
				f.assign([]int32{0, 1})
			},
			want: cluster.StatusSlow,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newTrackerTest(t)
			f.assign([]int32{0, 1})
			f.polls(2, nil)
			clustertest.Equal(t, "before the backlog", f.polls(2*windowSlots, func() { c.meanwhile(f) }).Verdict.Status, cluster.StatusStalled)
			if c.afterwards != nil {
				c.afterwards(f)
			}
			f.produce(1000)
			clustertest.Equal(t, "in the backlog", f.polls(3*windowSlots, func() { f.commits[0]++ }).Verdict.Status, c.want)
		})
	}
}
