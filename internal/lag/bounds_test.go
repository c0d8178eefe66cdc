package lag

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/problems"
)

// answerLookups answers the lookups in partition 0, whose messages all have the same timestamp.
func (f *trackerTest) answerLookups(written time.Time) {
	f.beforePoll = func() {
		at, wanted := f.tracker.Lookups().Since["t"][0]
		if !wanted {
			return
		}
		f.found = []TimestampOffset{{Topic: "t", Asked: at}}
		if !written.Before(at) {
			f.found[0].Offset = cluster.OffsetAt(0)
			f.found[0].Timestamp = written
		}
	}
}

// The saved log shows at once that the records are old, but only lookups show that they were written together.
func TestAbortedTransactionAcrossRestart(t *testing.T) {
	f := newTrackerTest(t)
	f.more = []cluster.Topic{clustertest.Topic(transactionsTopic)}
	f.group.Critical = true
	f.commits[0] = 0
	f.answerLookups(f.now.Add(-3 * time.Hour))
	clustertest.Equal(t, "lagging before the restart", !f.polls(int(time.Hour/interval), nil).LateSince.IsZero(), false)
	f.restart()
	clustertest.Equal(t, "lagging after the restart", !f.polls(int(time.Hour/interval), nil).LateSince.IsZero(), false)
}

func TestRestartsDoNotHideMessagesAsAborted(t *testing.T) {
	f := newTrackerTest(t)
	f.more = []cluster.Topic{clustertest.Topic(transactionsTopic)}
	f.commits[0] = 0
	f.polls(int(10*time.Minute/interval), nil)
	clustertest.Equal(t, "lagging", !f.polls(int(10*time.Minute/interval), f.restart).LateSince.IsZero(), true)
}

// A monthly job looks unused at first sight. It needs some time for its first commit.
func TestUnusedGroupThatStartsHasTheDelay(t *testing.T) {
	f := newTrackerTest(t)
	f.group.Members = 0
	f.commits[0] = 0
	f.answerLookups(f.now.Add(-20 * day))
	clustertest.Equal(t, "unused", f.polls(int(time.Hour/interval), nil).Abandoned, true)
	f.group.Members = 1
	f.poll()
	f.last.Summary = nil
	alert := f.problems(&problems.Tracker{})[0].Alerts[0]
	clustertest.Equal(t, "start of the delay", alert.Start, f.last.Finished)
}
