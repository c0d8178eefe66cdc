package lag

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/timeline"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

const markerPause = 2 * time.Hour

// newMarkerTest has a group that commits nothing. Its unread records are some apart, and the first one has just been
// written. After markerPause, a message follows every second.
func newMarkerTest(t *testing.T, records int, apart time.Duration) *trackerTest {
	f := newTrackerTest(t)
	f.more = []cluster.Topic{clustertest.Topic(transactionsTopic)}
	f.commits[1] = -1
	log := &testLog{times: slices.Concat(
		steady(f.now.Add(-101*time.Second), 100, time.Second).times,
		steady(f.now, records, apart).times,
		steady(f.now.Add(markerPause), 3600, time.Second).times,
	)}
	f.beforePoll = func() { f.end(0, log.end(f.now)) }
	f.lookUp = func(at time.Time) timeline.TimestampOffset {
		offset, written := log.since(at, f.now)
		return timeline.TimestampOffset{Offset: offset, Timestamp: written}
	}
	return f
}

func (f *trackerTest) pollUntil(elapsed time.Duration) cluster.Group {
	return f.polls(int(clustertest.T0.Add(elapsed).Sub(f.now)/interval)+1, nil)
}

func (f *trackerTest) expectLagTime(g cluster.Group, want time.Duration) {
	f.t.Helper()
	if got := g.LagTime; !got.Known() || (got.Duration()-want).Abs() > max(2*interval, want/10) {
		f.t.Errorf("got a lag of %s (known: %v), want %s", got.Duration(), got.Known(), want)
	}
}

func TestMarkersDoNotAgeLaterMessages(t *testing.T) {
	for name, prepare := range map[string]func(f *trackerTest){
		"watched": func(f *trackerTest) { f.pollUntil(markerPause) },
		"watched without timestamps": func(f *trackerTest) {
			f.lookUp = nil
			f.pollUntil(markerPause)
		},
		"restarted": func(f *trackerTest) {
			f.pollUntil(markerPause + time.Minute)
			f.restart()
		},
		"down when the messages arrived": func(f *trackerTest) {
			f.pollUntil(time.Hour)
			f.restart()
			f.now = clustertest.T0.Add(markerPause + 5*time.Minute)
		},
		"first started later": func(f *trackerTest) { f.now = f.now.Add(markerPause + 5*time.Minute) },
	} {
		for markers, apart := range map[int]time.Duration{1: 0, 3: 20 * time.Second, maxMarkers: 0} {
			t.Run(name, func(t *testing.T) {
				f := newMarkerTest(t, markers, apart)
				prepare(f)
				g := f.pollUntil(markerPause + 10*time.Minute)
				f.expectLagTime(g, 10*time.Minute)
				clustertest.Equal(t, "lower bound", g.IsLagTimePartial, true)
				clustertest.Equal(t, "lagging within the objective", !g.LateSince.IsZero(), false)
				g = f.pollUntil(markerPause + 16*time.Minute)
				clustertest.Equal(t, "lagging beyond the objective", !g.LateSince.IsZero(), true)
				f.expectLagTime(f.pollUntil(markerPause+50*time.Minute), 50*time.Minute)
			})
		}
	}
}

func TestMessagesBeforeAPauseCount(t *testing.T) {
	for name, c := range map[string]struct {
		records int
		apart   time.Duration
		prepare func(f *trackerTest)
	}{
		"too many":        {maxMarkers + 1, 0, func(*trackerTest) {}},
		"too far apart":   {4, 45 * time.Second, func(*trackerTest) {}},
		"no transactions": {1, 0, func(f *trackerTest) { f.more = nil }},
		"commits past markers": {1, 0, func(f *trackerTest) {
			f.now = f.now.Add(-time.Second)
			f.poll()
		}},
		"before the log start": {1, 0, func(f *trackerTest) {
			f.commits[0] = 90
			f.topic.Partitions[0].Start = cluster.OffsetAt(100)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newMarkerTest(t, c.records, c.apart)
			f.group.MaxLag = day
			c.prepare(f)
			f.expectLagTime(f.pollUntil(markerPause+time.Minute), markerPause+time.Minute)
		})
	}
}

func TestShortPauseNeedsACommit(t *testing.T) {
	for firstCommit, skips := range map[int64]bool{99: true, 100: false} {
		f := newTrackerTest(t)
		f.more = []cluster.Topic{clustertest.Topic(transactionsTopic)}
		f.commits = [2]int64{firstCommit, -1}
		f.end(0, 101)
		f.answerLookups(f.now)
		f.poll()
		f.lookUp = nil
		f.commits[0] = 100
		f.pollUntil(5 * time.Minute)
		f.end(0, 200)
		g := f.pollUntil(6 * time.Minute)
		clustertest.Equal(t, "skips the first record", g.IsLagTimePartial && g.LagTime.Duration() < 2*time.Minute, skips)
	}
}

func TestNewMessagesKeepBlockedGroupLagging(t *testing.T) {
	f := newMarkerTest(t, 3, 0)
	f.topic.Partitions[0].Stable = cluster.OffsetAt(100)
	before := f.pollUntil(time.Hour).LateSince
	clustertest.Equal(t, "lagging", !before.IsZero(), true)
	clustertest.Equal(t, "lagging since", f.pollUntil(markerPause+time.Minute).LateSince, before)
}

func TestRestartDoesNotUnderstateBlockedGroup(t *testing.T) {
	f := newMarkerTest(t, 3, 0)
	f.topic.Partitions[0].Stable = cluster.OffsetAt(100)
	f.pollUntil(50 * time.Minute)
	// The other partition has younger messages, and too many to be markers.
	f.commits[1] = 100
	f.poll()
	f.end(1, 200)
	f.expectLagTime(f.pollUntil(time.Hour), time.Hour)
	f.restart()
	f.topic.Partitions[0].Stable = cluster.UnknownOffset
	clustertest.Equal(t, "lag without the last stable offset", f.poll().LagTime, cluster.UnknownAge)
	f.topic.Partitions[0].Stable = cluster.OffsetAt(100)
	f.expectLagTime(f.poll(), time.Hour)
}
