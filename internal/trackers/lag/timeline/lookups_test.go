package timeline

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// minutesAgo returns a time before [clustertest.T0] in milliseconds.
func minutesAgo(minutes int) int64 {
	return clustertest.T0.Add(-time.Duration(minutes) * time.Minute).UnixMilli()
}

// skewedTimeline has a skew of up to an hour. Its messages from offset 100 to 200 were written 600 to 100 minutes ago.
func skewedTimeline() *timeline {
	return &timeline{
		skew: skew{millis: time.Hour.Milliseconds()},
		marks: []Mark{
			{End: 100, First: minutesAgo(600), Last: minutesAgo(600)},
			{End: 200, First: minutesAgo(100), Last: minutesAgo(100)},
		},
	}
}

func TestLookupInASkewedLog(t *testing.T) {
	for name, c := range map[string]struct {
		// timestamp is that of offset 150, or 0 if the lookup finds no message. All times are minutes ago.
		asked, timestamp int
		earliest, latest int
	}{
		"between the marks":     {asked: 310, timestamp: 300, earliest: 300, latest: 240},
		"before the first mark": {asked: 640, timestamp: 630, earliest: 600, latest: 570},
		"near the last mark":    {asked: 130, timestamp: 120, earliest: 120, latest: 100},
		"no message":            {asked: 300, earliest: 600, latest: 240},
	} {
		log := skewedTimeline()
		r := TimestampOffset{Asked: time.UnixMilli(minutesAgo(c.asked))}
		if c.timestamp > 0 {
			r.Offset = cluster.OffsetAt(150)
			r.Timestamp = time.UnixMilli(minutesAgo(c.timestamp))
		}
		log.addResult(r, 0, clustertest.T0, interval)
		earliest, latest, _ := log.WriteTimeBounds(150)
		clustertest.Equal(t, name+": earliest", earliest, minutesAgo(c.earliest))
		clustertest.Equal(t, name+": latest", latest, minutesAgo(c.latest))
	}
}

func TestNextLookupInASkewedLog(t *testing.T) {
	log := skewedTimeline()
	low, _ := log.nextLookup(110, clustertest.T0, interval)
	high, _ := log.nextLookup(190, clustertest.T0, interval)
	clustertest.Equal(t, "bisects without guessing", low, high)

	log.marks = nil
	at, _ := log.nextLookup(150, clustertest.T0, interval)
	clustertest.Equal(t, "age that finds a new message", clustertest.T0.Sub(at), time.Hour+interval)

	log.skew.millis = maxMessageAge.Milliseconds()
	_, needed := log.nextLookup(150, clustertest.T0, interval)
	clustertest.Equal(t, "looks up replayed events", needed, false)
}

// The older marks may be from a time in which the producers' clock was right.
func TestLateSkewKeepsTheMarks(t *testing.T) {
	log := skewedTimeline()
	log.skew = skew{}
	before := slices.Clone(log.marks)
	log.addResult(TimestampOffset{Asked: time.UnixMilli(minutesAgo(630))}, 0, clustertest.T0, interval)
	clustertest.Equal(t, "skew", log.skew.millis, time.Hour.Milliseconds())
	clustertest.Equal(t, "has the same marks", slices.Equal(log.marks, before), true)
}

func TestSkewStaysWhileOldMessagesAreUnread(t *testing.T) {
	log := skewedTimeline()
	log.marks = []Mark{{End: 200, First: minutesAgo(1), Last: minutesAgo(1), seen: minutesAgo(1)}}
	log.needed = 150
	log.prune()
	clustertest.Equal(t, "skew", log.skew.millis, time.Hour.Milliseconds())
}

func TestGuessesResumeAfterAPollWithoutLookups(t *testing.T) {
	log := timeline{lookupsInARow: maxGuesses, wasAsked: true}
	log.observe(100, clustertest.T0, clustertest.T0, interval)
	clustertest.Equal(t, "after a poll with lookups", log.lookupsInARow, maxGuesses)
	log.observe(100, clustertest.T0, clustertest.T0, interval)
	clustertest.Equal(t, "after one without", log.lookupsInARow, 0)
}

// The marks from a state file end before the messages that a group is reading after a restart.
func TestSearchWaitsAfterARestartWithState(t *testing.T) {
	var plan Plan
	saved := timeline{marks: []Mark{{End: 100, First: minutesAgo(5), Last: minutesAgo(5)}}}
	p := cluster.Partition{Start: cluster.OffsetAt(0), End: cluster.OffsetAt(1000)}
	clustertest.Equal(t, "waits", plan.mayKeepUp(&p, &saved, 999), true)
}
