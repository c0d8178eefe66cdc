package lag

import (
	"fmt"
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

// The objective is shorter than the window, so the window still has commits when the group misses it.
func TestHungGroupStaysStalled(t *testing.T) {
	for lagInPolls := range int64(2 * windowSlots) {
		f := newTrackerTest(t)
		f.group.MaxLag = 2 * interval
		read := func() {
			f.produce(10)
			f.commits[0] += 10
			f.commits[1] += 10
		}
		f.polls(int(lagInPolls)+1, func() { f.produce(10) })
		f.polls(2*windowSlots, read)
		// The further behind the group was, the longer a pause may last, up to half a window.
		f.polls(min(int(lagInPolls)+1, windowSlots/2-1), func() { f.produce(10) })
		for i := range 2 * windowSlots {
			f.produce(10)
			clustertest.Equal(t, fmt.Sprintf("%d polls behind, poll %d", lagInPolls, i), f.poll().Verdict.Status, cluster.StatusStalled)
		}
		clustertest.Equal(t, "after a commit", f.polls(1, read).Verdict.Status, cluster.StatusSlow)
	}
}

func TestOverloadedGroupDoesNotStallBetweenCommits(t *testing.T) {
	f := newTrackerTest(t)
	f.group.MaxLag = 2 * interval
	for i := range 5 * windowSlots {
		f.produce(10)
		// Now and then, a batch takes longer than a poll interval.
		if i%7 != 6 {
			f.commits[0] += 4
			f.commits[1] += 4
		}
		if status := f.poll().Verdict.Status; status.IsStuck() {
			t.Errorf("poll %d: got %s", i, status)
		}
	}
}
