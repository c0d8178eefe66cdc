package lag

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// A job without members has left a topic. Only its next commit shows that.
func TestCommitDuringRestartShowsTopics(t *testing.T) {
	for _, commits := range []bool{false, true} {
		f := newTrackerTest(t)
		f.group.Members = 0
		f.more = []cluster.Topic{f.topic}
		f.more[0].Name = "left"
		f.more[0].Partitions = slices.Clone(f.topic.Partitions)
		f.moreOffsets = []cluster.GroupOffsets{{Topic: "left", Commits: []cluster.Commit{{Offset: cluster.OffsetAt(0)}}}}
		f.answerLookups(f.now.Add(-5 * time.Hour))
		f.poll()
		f.restart()
		if commits {
			f.commits[0] = 110
			f.end(0, 110)
		}
		g := f.poll()
		clustertest.Equal(t, "has no lag", g.LagTime == cluster.AgeOf(0), commits)
		clustertest.Equal(t, "has committed", !g.CommitsChanged.IsZero(), commits)
	}
}
